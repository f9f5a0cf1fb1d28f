/** Draws several `--y` quantities in one figure. */
import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '../../core/maps.ts';
import type { LinesFigure } from '../../report/page.ts';
import { UsageError } from '../shell/command.ts';
import type { FigureArguments } from '../options/figure-options.ts';
import type { PlotChoice } from './plot-choice.ts';
import { PLOTTED_CURVES_MAX } from './swept-fields.ts';

/** @throws {UsageError} if the quantities can't share their axes, or there are too many curves. */
export function overlay(
  { y: names = [], ...choice }: FigureArguments,
  plot: (choice: PlotChoice) => readonly LinesFigure[],
): readonly LinesFigure[] {
  if (names.length < 2) return plot({ ...choice, y: names[0] });
  const alone = names.flatMap((y) => plot({ ...choice, y }));
  const figures = alone.every(({ y }) => y.logarithmic)
    ? alone
    : names.flatMap((y) => plot({ ...choice, y, yScale: 'linear' }));
  const [first] = figures;
  if (
    first === undefined ||
    figures.some(({ x, y }) => !isDeepStrictEqual(x, first.x) || y.unit !== first.y.unit)
  )
    throw new UsageError(`${names.join(' and ')} don't have the same x-axis and unit.`);
  // Titles and series names carry caveats, such as failed runs, so only a plain "mean of 5 runs" is dropped.
  const lines = figures.flatMap(({ y, series: all, panels = [{ name: '', series: all }] }) =>
    panels.flatMap(({ name: panel, series }) =>
      series.map((one) => {
        const isPlain = one.name === y.name || /^mean of \d+ runs?$/.test(one.name);
        return { ...one, panel, name: isPlain ? y.name : `${y.name}, ${one.name}` };
      }),
    ),
  );
  const legend = [...new Set(lines.map(({ name }) => name))];
  if (legend.length > PLOTTED_CURVES_MAX)
    throw new UsageError(
      `A plot holds at most ${PLOTTED_CURVES_MAX} curves. Choose some with --only.`,
    );
  const styled = lines.map((line) => ({ ...line, variant: legend.indexOf(line.name) }));
  const panels = [...groupBy(styled, ({ panel }) => panel)].map(([name, series]) => ({
    name,
    series,
  }));
  const title = figures.map((figure) => figure.title).join('; ');
  const y = { ...first.y, name: 'value' };
  return [{ ...first, title, y, ...(panels.length > 1 ? { panels } : { series: styled }) }];
}
