/** The interface that each kind of interactive figure implements. */
import type { Figure } from '../report/page.ts';

/** The content below a figure's title. */
export interface FigureBody<F extends Figure = Figure> {
  readonly element: HTMLElement;
  /** Shows another figure of the same kind, preserving the user's selection where possible. */
  show(figure: F): void;
  /** Moves the time cursor, or removes it if `atMs` is undefined. */
  setTime?(atMs: number | undefined): void;
}
