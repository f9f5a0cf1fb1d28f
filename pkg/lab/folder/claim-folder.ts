/** Gets the folder for a single run. An interrupted run's folder can be reused, as when Slurm requeues a job. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { nodeIds } from '../../experiment/schema/nodes.ts';
import { isLargeScale } from '../../experiment/schema/large-scale.ts';
import { cannotUseFolder } from './folder-error.ts';
import { type OutputFiles, filesInFormat } from './own-files.ts';
import { planRun } from '../planner.ts';
import { RunFolder, type RunFolderOptions, nodeFilesOf } from './run-folder.ts';
import { userFileNames } from './user-files.ts';

/**
 * Creates and locks the folder, and marks its run as unfinished.
 * @throws {LabError} `ERR_RUN_FOLDER`, without changing any files.
 */
export function claimRunFolder(
  out: string | undefined,
  config: ExperimentConfig,
  options: Pick<RunFolderOptions, 'source' | 'isLatest' | 'notify'> = {},
): RunFolder {
  const files = out === undefined ? {} : filesOfRun(config, out);
  const folder = RunFolder.create(out, config.name, { ...options, files });
  try {
    folder.startRun();
    const logs = isLargeScale(config) ? [] : Object.keys(nodeFilesOf(nodeIds(config)));
    folder.expectFiles([
      'trace.jsonl',
      'logs/master.log',
      'report.html',
      'config.yaml',
      'result.json',
      ...logs,
    ]);
    folder.clear({ 'report.html': 'report' });
    return folder;
  } catch (error) {
    folder.release();
    throw cannotUseFolder(folder.path, error);
  }
}

/** Lists the files that a run may write, except for `result.json`, which `RunFolder` never replaces. */
function filesOfRun(config: ExperimentConfig, out: string): OutputFiles {
  const hasNodeFiles = existsSync(join(out, 'logs')) && !isLargeScale(config);
  return {
    'config.yaml': 'runConfig',
    ...filesInFormat(userFileNames(planRun(config, config.seed ?? 0)), 'bundle'),
    ...(config.trace.level !== 'off' && { 'trace.jsonl': 'trace' }),
    'report.html': 'report',
    'logs/master.log': 'log',
    ...(hasNodeFiles && nodeFilesOf(nodeIds(config))),
  };
}
