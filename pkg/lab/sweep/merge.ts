/** Merges the shards of a sweep that was split with `--shard`. */
import { join } from 'node:path';
import { LabError } from '../../core/errors.ts';
import type { ExperimentVersion } from '../shards/same-experiment.ts';
import { collectParts } from '../shards/shard-results.ts';
import { type SweepPlan, missingRuns } from './plan.ts';
import { type SweepRun, readSweepPart } from './runs-file.ts';

/**
 * @param warn Is told about the shards that another version ran.
 * @returns the runs from this version's shards. The caller has to repeat the other runs.
 * @throws {LabError} `ERR_PARTS` unless the folders contain exactly one finished copy of each shard.
 */
export function mergeSweep(
  folders: readonly string[],
  version: ExperimentVersion,
  plan: Pick<SweepPlan, 'cells' | 'repeat'>,
  warn: (text: string) => void,
): readonly SweepRun[] {
  const usesTcp = plan.cells.some(({ config }) => config.engine === 'tcp');
  const parts = collectParts(folders, (folder) => {
    const { seed, shard, runs, otherVersion } = readSweepPart(join(folder, 'runs.jsonl'), version);
    if (otherVersion === undefined)
      return {
        folder,
        shard,
        runs,
        missing: [...missingRuns({ ...plan, seed, shard }, runs)].length,
      };
    // A merge never starts nodes, because it may be running far from the machines that the shards used.
    if (usesTcp)
      throw new LabError('ERR_PARTS', `This part is from ${otherVersion}. Run its command again.`);
    return { folder, shard, runs, missing: 0, otherVersion };
  });
  for (const { folder, otherVersion } of parts)
    if (otherVersion !== undefined)
      warn(`The runs in ${folder} are from ${otherVersion}, so they'll be repeated.`);
  return parts.flatMap(({ runs }) => runs);
}
