/** SVG building blocks: a drawing as an inline element or a standalone file, tooltips and text labels. */
import { ellipsize, escape, escapeAttribute, px } from '../markup.ts';
import { paint, inlineColours } from './palette.ts';
import { FONT_PX, textWidth } from './text.ts';

export interface Drawing {
  readonly width: number;
  readonly height: number;
  /** The content of `<svg>`. */
  readonly body: string;
}

/** The edges of a rectangle, in pixels. */
export interface Rectangle {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

const FONT_ATTRIBUTES = `font-family="system-ui, 'Segoe UI', 'DejaVu Sans', sans-serif" font-size="${FONT_PX}" fill="${paint('soft')}"`;

/**
 * An inline `<svg>` for a page that declares the colours (`paletteCss`).
 * @param title The text for screen readers.
 */
export function svgElement({ width, height, body }: Drawing, title: string): string {
  return `<svg ${sizeAttributes(width, height)} role="img" aria-label="${escapeAttribute(title)}" ${FONT_ATTRIBUTES}>${body}</svg>`;
}

const PADDING_PX = 16;
const TITLE_PX = 16;

/** A standalone SVG file, with a background and a title. */
export function svgFile(drawing: Drawing, title: string): string {
  const width = drawing.width + 2 * PADDING_PX;
  const height = drawing.height + 2 * PADDING_PX + TITLE_PX + 8;
  const titleCharsMax = Math.floor(drawing.width / textWidth('n', TITLE_PX));
  return `${inlineColours(
    `<svg xmlns="http://www.w3.org/2000/svg" ${sizeAttributes(width, height)} ${FONT_ATTRIBUTES}>\n` +
      `<title>${escape(title)}</title>\n` +
      `<rect width="100%" height="100%" fill="${paint('paper')}"/>\n` +
      `<text x="${PADDING_PX}" y="${PADDING_PX + 12}" font-size="${TITLE_PX}" font-weight="600" fill="${paint('ink')}">${escape(ellipsize(title, titleCharsMax))}</text>\n` +
      `<g transform="translate(${PADDING_PX} ${PADDING_PX + TITLE_PX + 8})">\n${drawing.body}\n</g>\n</svg>`,
  )}\n`;
}

function sizeAttributes(width: number, height: number): string {
  return `width="${px(width)}" height="${px(height)}" viewBox="0 0 ${px(width)} ${px(height)}"`;
}

/**
 * Wraps SVG in a group that has a tooltip.
 * @param className Lets a page recognize groups of a certain kind.
 */
export function withTooltip(text: string, body: string, className?: string): string {
  const group = className === undefined ? '<g>' : `<g class="${className}">`;
  return `${group}<title>${escape(text)}</title>${body}</g>`;
}

interface LabelOptions {
  readonly anchor?: 'start' | 'middle' | 'end';
  readonly ink?: string;
  readonly bold?: true;
  readonly size?: number;
  /** An outline in the background colour, which keeps text readable on top of lines. */
  readonly halo?: true;
}

export function labelSvg(
  text: string,
  [x, y]: readonly [number, number],
  { anchor = 'start', ink, bold, size, halo }: LabelOptions = {},
): string {
  const attributes = [
    anchor === 'start' ? '' : ` text-anchor="${anchor}"`,
    ink === undefined ? '' : ` fill="${ink}"`,
    bold === true ? ' font-weight="600"' : '',
    size === undefined ? '' : ` font-size="${size}"`,
    halo === true
      ? ` paint-order="stroke" stroke="${paint('paper')}" stroke-width="4" stroke-linejoin="round"`
      : '',
  ].join('');
  return `<text x="${px(x)}" y="${px(y)}"${attributes}>${escape(text)}</text>`;
}
