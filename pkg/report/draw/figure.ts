/** Renders any figure but a table as SVG. */
import type { Figure, TableFigure } from '../page.ts';
import { svgElement, svgFile, type Drawing } from './drawing.ts';
import { linesDrawing } from './lines.ts';
import { messagesDrawing } from './messages.ts';
import { spansDrawing } from './spans.ts';
import { treesDrawing } from './trees.ts';

/** Every kind of figure but tables, which are HTML. */
export type ChartFigure = Exclude<Figure, TableFigure>;

/** Draws a figure in its initial state. */
function drawingOf(figure: ChartFigure, width: number): Drawing {
  switch (figure.kind) {
    case 'lines':
      return linesDrawing(figure, width);
    case 'messages':
      return messagesDrawing(figure, width);
    case 'trees':
      return treesDrawing(figure, width);
    case 'spans':
      return spansDrawing(figure, width);
  }
}

/** An inline `<svg>` for a page that declares the colours (`paletteCss`). */
export function figureSvg(figure: ChartFigure, width: number): string {
  return svgElement(drawingOf(figure, width), figure.title);
}

/** A standalone SVG file that includes the title of the figure. */
export function figureFile(figure: ChartFigure, width = 900): string {
  return svgFile(drawingOf(figure, width), figure.title);
}
