/** Lists a sweep's runs and splits them into shards. */
import { UNSHARDED, type Shard } from '../shards/shard.ts';
import type { SweepCell } from './expand.ts';
import type { SweepRun } from './runs-file.ts';

export interface SweepPlan {
  /** The combinations that can be run. */
  readonly cells: readonly SweepCell[];
  readonly repeat: number;
  /** The base seed. Repetition k uses `seed + k`. */
  readonly seed: number;
  /** If absent, the plan includes every run. */
  readonly shard?: Shard;
}

export interface PlannedRun {
  readonly cell: SweepCell;
  readonly repeat: number;
  readonly seed: number;
}

/**
 * Yields a shard's runs in execution order. Repetition k of every combination uses the same seed (common random
 * numbers), so differences between combinations come from the swept settings rather than from chance. Combinations are
 * interleaved, so an interrupted sweep has some runs for each one.
 */
export function* plannedRuns({
  cells,
  repeat,
  seed,
  shard = UNSHARDED,
}: SweepPlan): Generator<PlannedRun, void> {
  const { part, of } = shard;
  // Runs cycle through both the combinations and the shards. If the cycles lined up, a shard would always get the same
  // combinations, possibly the slowest. To avoid that, shift the shard assignment by one after each common period.
  const period = (cells.length * of) / gcd(cells.length, of);
  // Generate the runs lazily, because there can be millions.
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

/** Yields the planned runs that haven't finished yet. */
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
