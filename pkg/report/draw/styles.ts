/** Defines how each role is drawn in all figures. A role has a color and its own dash pattern or shape. */
import { px } from '../markup.ts';
import type { Mark, Role, Series } from '../page.ts';
import { paint, type Colour } from './palette.ts';

export interface LineStyle {
  readonly colour: Colour;
  readonly width: number;
  readonly dash?: string;
  readonly opacity?: number;
}

const ROLE_STYLES: Readonly<Record<Role, LineStyle>> = {
  correct: { colour: 'correct', width: 2.2 },
  faulty: { colour: 'faulty', width: 2, dash: '7 4' },
  crashed: { colour: 'crashed', width: 2, dash: '2 3' },
  bound: { colour: 'ink', width: 1.5, dash: '6 4' },
  goal: { colour: 'goal', width: 1.5 },
  faint: { colour: 'correct', width: 1, opacity: 0.35 },
  chosen: { colour: 'chosen', width: 3 },
  compared: { colour: 'correct', width: 2 },
};

/** Dash patterns that distinguish lines with the same role, indexed by variant. */
const DASHES = [undefined, '10 3 2 3', '2 4', '14 5', '6 3 2 3 2 3', '7 4'] as const;

/** The colors for series with the `compared` role, indexed by variant. */
const COMPARED_COLOURS = ['correct', 'faulty', 'goal', 'chosen', 'suspect', 'ink'] as const;

/** @param variant The series index among those with the same role. */
export function roleStyleOf(role: Role, variant = 0): LineStyle {
  const dash = DASHES[variant % DASHES.length];
  const style = dash === undefined ? ROLE_STYLES[role] : { ...ROLE_STYLES[role], dash };
  if (role !== 'compared') return style;
  return { ...style, colour: COMPARED_COLOURS[variant % COMPARED_COLOURS.length] ?? style.colour };
}

export function hasErrorBars({ intervals = [] }: Series): boolean {
  return intervals.length > 0;
}

/** Lowers the opacity as the number of lines grows, so that individual lines stay visible. */
export function fadeByCount(
  style: LineStyle,
  count: number,
): LineStyle & { readonly opacity: number } {
  const opacity = (style.opacity ?? 1) * Math.min(1, Math.max(0.45, 12 / Math.sqrt(count)));
  return { ...style, opacity: Math.round(opacity * 100) / 100 };
}

export function strokeAttributes({ colour, width, dash, opacity }: LineStyle): string {
  return (
    `fill="none" stroke="${paint(colour)}" stroke-width="${width}" stroke-linejoin="round" stroke-linecap="round"` +
    (dash === undefined ? '' : ` stroke-dasharray="${dash}"`) +
    (opacity === undefined ? '' : ` opacity="${opacity}"`)
  );
}

/** Returns the SVG path data for a marker centered on a point. A cross has no interior, so it must be stroked. */
export function shapePath(shape: Mark['shape'], x: number, y: number, size: number): string {
  const s = px(size);
  switch (shape) {
    case 'dot':
      return `M${px(x - size)} ${px(y)}a${s} ${s} 0 1 0 ${px(2 * size)} 0a${s} ${s} 0 1 0 ${px(-2 * size)} 0z`;
    case 'diamond':
      return `M${px(x)} ${px(y - size)}l${s} ${s}l-${s} ${s}l-${s} -${s}z`;
    case 'cross':
      return `M${px(x - size)} ${px(y - size)}l${px(2 * size)} ${px(2 * size)}m0 ${px(-2 * size)}l${px(-2 * size)} ${px(2 * size)}`;
  }
}

export function shapeSvg(
  shape: Mark['shape'],
  [x, y]: readonly [number, number],
  size: number,
  colour: Colour,
): string {
  const path = shapePath(shape, x, y, size);
  return shape === 'cross'
    ? `<path d="${path}" fill="none" stroke="${paint(colour)}" stroke-width="2.4"/>`
    : `<path d="${path}" fill="${paint(colour)}"/>`;
}
