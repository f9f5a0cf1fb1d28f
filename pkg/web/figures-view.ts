/** Displays a page's figures in a grid. */
import type { Figure } from '../report/page.ts';
import { element } from './dom.ts';
import { figureView, type FigureView } from './figure-view.ts';

export class FiguresView {
  readonly element = element('div', { class: 'figures' });
  #views: readonly FigureView[] = [];

  /** Shows new figures. If their kinds haven't changed, the user's selections and open tables are preserved. */
  show(figures: readonly Figure[]): void {
    const isSame =
      figures.length === this.#views.length &&
      figures.every(({ kind }, i) => kind === this.#views[i]?.kind);
    if (isSame) {
      for (const [i, figure] of figures.entries()) this.#views[i]?.show(figure);
      return;
    }
    // When the user selects a rumor in one figure, highlight it in every figure.
    const onSelect = (name: string): void => {
      for (const view of this.#views) view.chooseRumor(name);
    };
    this.#views = withOneOpenDiagram(figures).map((figure) => figureView(figure, onSelect));
    for (const [i, view] of this.#views.entries()) {
      if (isWide(figures, i)) view.element.classList.add('wide');
    }
    this.element.replaceChildren(...this.#views.map((view) => view.element));
  }

  /** Moves the time cursor in every figure, or removes it if `atMs` is undefined. */
  setTime(atMs: number | undefined): void {
    for (const view of this.#views) view.setTime(atMs);
  }
}

/** Collapses the diagrams after the one that explains a failure, because they show the same run. */
function withOneOpenDiagram(figures: readonly Figure[]): readonly Figure[] {
  const first = figures.findIndex(({ kind }) => kind === 'sequence');
  return figures.map((figure, i) =>
    first >= 0 && i > first && (figure.kind === 'sequence' || figure.kind === 'messages')
      ? { ...figure, isDetailed: true }
      : figure,
  );
}

/** Whether a figure takes up a full row. Only pairs of adjacent line charts share a row. */
function isWide(figures: readonly Figure[], index: number): boolean {
  if (figures[index]?.kind !== 'lines') return true;
  let first = index;
  while (figures[first - 1]?.kind === 'lines') first -= 1;
  const isSecond = (index - first) % 2 === 1;
  return !isSecond && figures[index + 1]?.kind !== 'lines';
}
