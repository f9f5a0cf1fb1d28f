/** Displays a page's figures in a grid. */
import type { Figure } from '../report/page.ts';
import { element } from './dom.ts';
import { figureView, type FigureView } from './figure-view.ts';

export class FiguresView {
  readonly element = element('div', { class: 'figures' });
  #views: readonly FigureView[] = [];

  /** Shows new figures. Each takes over the view of its kind, which keeps the user's selections and open tables. */
  show(figures: readonly Figure[]): void {
    const unused = [...this.#views];
    this.#views = withOneOpenDiagram(figures).map((figure, i) => {
      const index = unused.findIndex(
        ({ kind, isDetailed }) => kind === figure.kind && isDetailed === figure.isDetailed,
      );
      const [known] = index < 0 ? [] : unused.splice(index, 1);
      known?.show(figure);
      const view = known ?? figureView(figure, (name) => this.#chooseRumor(name));
      view.element.classList.toggle('wide', isWide(figures, i));
      return view;
    });
    for (const view of unused) view.element.remove();
    // Moving an element would close its open list, so leave those that are already in place.
    for (const [i, view] of this.#views.entries()) {
      const there = this.element.children.item(i);
      if (there !== view.element) this.element.insertBefore(view.element, there);
    }
  }

  #chooseRumor(name: string): void {
    for (const view of this.#views) view.chooseRumor(name);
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
