/**
 * Renders any figure except a table as SVG.
 *
 * Drawing needs no browser and works at any width, so exported files match the pages. The colors are in `palette.ts`,
 * and `styles.ts` assigns them.
 */
import type { Figure, TableFigure } from '../page.ts';
import {
  svgElement,
  svgFile,
  frameHeightPx,
  frameWidthPx,
  type Drawing,
  type FileStyle,
} from './drawing.ts';
import { graphFigureDrawing } from './graph.ts';
import { linesDrawing } from './lines.ts';
import { messagesDrawing } from './messages.ts';
import { sequenceDrawing } from './sequence.ts';
import { spansDrawing } from './spans.ts';
import { treesDrawing } from './trees.ts';

/** Any figure except a table. Tables are rendered as HTML. */
export type ChartFigure = Exclude<Figure, TableFigure>;

function drawingOf(figure: ChartFigure, width: number, now?: number): Drawing {
  switch (figure.kind) {
    case 'lines':
      return linesDrawing(figure, width, { now });
    case 'messages':
      return messagesDrawing(figure, width);
    case 'sequence':
      return sequenceDrawing(figure, width);
    case 'trees':
      return treesDrawing(figure, width);
    case 'graph':
      return graphFigureDrawing(figure, width);
    case 'spans':
      return spansDrawing(figure, width, now);
  }
}

/** Returns an inline `<svg>` with a time cursor at `now`. The page must declare the colors (see `paletteCss`). */
export function figureSvg(figure: ChartFigure, width: number, now?: number): string {
  return svgElement(drawingOf(figure, width, now), figure.title);
}

export interface FileOptions extends FileStyle {
  /** The total width of the image, in pixels. */
  readonly width?: number | undefined;
  /** The total height of the image, in pixels. Only applies to line charts. */
  readonly height?: number | undefined;
}

const DRAWING_WIDTH_PX = 900;

/**
 * Renders a figure as a standalone SVG file.
 * @throws {RangeError} if the figure doesn't fit in the requested height.
 */
export function figureFile(figure: ChartFigure, options: FileOptions = {}): string {
  const width =
    options.width === undefined ? DRAWING_WIDTH_PX : options.width - frameWidthPx(options);
  const frameHeight = frameHeightPx(figure.title, width, options);
  const natural = drawingOf(figure, width);
  if (options.height === undefined || figure.kind !== 'lines')
    return svgFile(natural, figure.title, options);
  const stretchPx = options.height - frameHeight - natural.height;
  const stretched = linesDrawing(figure, width, { stretchPx });
  const needed = stretched.height + frameHeight;
  if (needed <= options.height + 1) return svgFile(stretched, figure.title, options);
  const least = `${Math.ceil(needed * (options.mmPerPx ?? 1))}${options.mmPerPx === undefined ? 'px' : 'mm'}`;
  throw new RangeError(`At this width, the figure needs a height of at least ${least}`);
}
