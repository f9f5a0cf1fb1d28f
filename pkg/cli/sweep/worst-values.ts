/** Reads a sweep's worst cases. A mean would misstate them, because each run only gives a lower bound. */
import { combinationsOf } from '../../config/combinations.ts';
import { memoizeWeakly } from '../../core/memoize.ts';
import { valueAt } from '../../experiment/schema/problem.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { CellReport, SweepReport } from '../../lab/sweep/formats.ts';

export const combinationsIn = memoizeWeakly(combinationsOf);

/** The highest value that was found, or `unbounded` if a run reached the most that we measure. */
export type WorstValue = number | 'unbounded';

/** Returns undefined if the metric is an ordinary measurement in this combination. */
export function worstValueOf(
  { config }: SweepReport,
  { cell, measured }: CellReport,
  metric: string,
): WorstValue | undefined {
  const { isMaximized, unbounded = Infinity } =
    kindOf(config).search.table.columns.find((it) => it.metric === metric) ?? {};
  const highest = measured[metric]?.max ?? measured[metric]?.q95 ?? undefined;
  if (isMaximized !== true || highest === undefined) return undefined;
  if (highest >= unbounded) return 'unbounded';
  return valueAt(combinationsIn(config)[cell]?.data, ['faults', 'worstCase']) ? highest : undefined;
}
