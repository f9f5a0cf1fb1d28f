/** Merges the shards of a sweep that was split with `--shard`. */
import { join } from 'node:path';
import { collectParts } from '../shard-results.ts';
import { readSweepPart, type SweepRun } from './runs-file.ts';
import { missingRuns, type SweepPlan } from './plan.ts';
import type { ExperimentVersion } from '../same-experiment.ts';

/**
 * @returns the runs from all shards.
 * @throws {LabError} `ERR_PARTS` unless the folders contain exactly one finished copy of each shard.
 */
export function mergeSweep(
  folders: readonly string[],
  version: ExperimentVersion,
  plan: Pick<SweepPlan, 'cells' | 'repeat'>,
): readonly SweepRun[] {
  const parts = collectParts(folders, (folder) => {
    const { seed, shard, runs } = readSweepPart(join(folder, 'runs.jsonl'), {
      ...version,
      cells: plan.cells,
    });
    return { shard, runs, missing: [...missingRuns({ ...plan, seed, shard }, runs)].length };
  });
  return parts.flatMap(({ runs }) => runs);
}
