/** Applies the reader's choice of rumor to a figure, so that its title, picture, tables, and downloads all follow it. */
import type { Figure, Series } from './page.ts';

/** A figure that isn't about rumors is returned unchanged. */
export function withChosenRumor(figure: Figure, name: string | undefined): Figure {
  if (name === undefined) return figure;
  if (figure.kind === 'lines' && figure.hasLinePerRumor === true) {
    const series = figure.series.map((one): Series => ({
      ...one,
      role: one.name === name ? 'chosen' : 'faint',
    }));
    return { ...figure, series };
  }
  if (figure.kind !== 'trees') return figure;
  const chosen = figure.trees.findIndex((tree) => tree.name === name);
  const tree = figure.trees[chosen];
  return tree === undefined ? figure : { ...figure, chosen, title: tree.title };
}
