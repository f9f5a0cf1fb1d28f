/** The list of a sweep's runs, and how it is divided into parts. */
import { UNSHARDED, type Shard } from '../shard.ts';
import type { SweepCell } from './expand.ts';
import type { SweepRun } from './runs-file.ts';

export interface SweepPlan {
  /** The combinations that can be run. */
  readonly cells: readonly SweepCell[];
  readonly repeat: number;
  /** Run k has this seed + k. */
  readonly seed: number;
  /** Absent: all runs. */
  readonly shard?: Shard;
}

export interface PlannedRun {
  readonly cell: SweepCell;
  readonly repeat: number;
  readonly seed: number;
}

/**
 * The runs of a part, in the order in which they are done. Common random numbers: run k of every cell has the
 * same seed, so that two cells differ by what was varied and not by luck. Cells take turns, so that an
 * interrupted sweep has some of each.
 */
export function* plannedRuns({
  cells,
  repeat,
  seed,
  shard = UNSHARDED,
}: SweepPlan): Generator<PlannedRun, void> {
  const { part, of } = shard;
  // Runs are dealt to the parts round-robin, too. If both cycles were in step, a part would always get the same
  // cells, perhaps the slowest. So the dealing shifts by one after each common period.
  const period = (cells.length * of) / gcd(cells.length, of);
  // Generated lazily, as there may be millions of runs.
  for (let index = 0; index < cells.length * repeat; index++) {
    const cell = cells[index % cells.length];
    if ((index + Math.floor(index / period)) % of !== part - 1 || cell === undefined) continue;
    const turn = Math.floor(index / cells.length);
    yield { cell, repeat: turn, seed: seed + turn };
  }
}

export function countRuns(plan: SweepPlan): number {
  const { cells, repeat, shard = UNSHARDED } = plan;
  if (shard.of === 1) return cells.length * repeat;
  let count = 0;
  for (const _ of plannedRuns(plan)) count += 1;
  return count;
}

/** The planned runs that are not done yet. */
export function* missingRuns(
  plan: SweepPlan,
  done: readonly SweepRun[],
): Generator<PlannedRun, void> {
  const known = new Set(done.map(({ cell, repeat }) => `${cell}:${repeat}`));
  for (const run of plannedRuns(plan)) {
    if (!known.has(`${run.cell.cell}:${run.repeat}`)) yield run;
  }
}

function gcd(a: number, b: number): number {
  return b === 0 ? a : gcd(b, a % b);
}
