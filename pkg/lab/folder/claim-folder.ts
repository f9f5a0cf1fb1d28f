/**
 * Gets the folder for a single run. A folder that holds an interrupted run can be reused by the same experiment, as
 * when Slurm requeues a job.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { resolveDraws } from '../../config/resolved.ts';
import { joinWords } from '../../core/wording.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { isLargeScale, nodeIds } from '../../experiment/schema/nodes.ts';
import { isSameCode } from '../../experiment/user-code/bundle.ts';
import { packageVersion } from '../../runtime/files.ts';
import { exists } from '../../trace/folder.ts';
import { cannotUseFolder } from './folder-error.ts';
import { FolderLock } from './folder-lock.ts';
import { type OutputFiles, filesInFormat } from './own-files.ts';
import { drawsOf, planRun } from '../planner.ts';
import { resolveRun } from '../resolve.ts';
import { RunFolder, type RunFolderOptions, assertNoResults, nodeFilesOf } from './run-folder.ts';
import { differingIdentity, differingSettings } from '../shards/same-experiment.ts';
import { StoredRun } from '../stored/stored-run.ts';
import { isUnfinished, markUnfinished, setRunAside, withoutListedFiles } from './unfinished-run.ts';
import { copyUserFiles, userFileNames } from './user-files.ts';

const LOCK = 'run.lock';

export interface ClaimedFolder {
  readonly folder: RunFolder;
  readonly lock: FolderLock;
  /** The subfolder that an interrupted run's files were moved to, if there was such a run. */
  readonly earlierRun: string | undefined;
}

/**
 * Creates and locks the folder, and marks its run as unfinished.
 * @throws {LabError} `ERR_RUN_FOLDER`, without changing any files.
 */
export async function claimRunFolder(
  out: string | undefined,
  config: ExperimentConfig,
  options: Pick<RunFolderOptions, 'source' | 'isLatest'> = {},
): Promise<ClaimedFolder> {
  const files = out === undefined ? {} : filesOfRun(config, out);
  const folder = RunFolder.create(out, config.name, { ...options, files, holds: 'run' });
  const { path } = folder;
  const lock = FolderLock.take(join(path, LOCK));
  try {
    // Check again, because another run may have finished before we got the lock.
    assertNoResults(path, 'run');
    let earlierRun: string | undefined;
    if (isUnfinished(path)) {
      await assertRepeats(path, config);
      earlierRun = setRunAside(path);
    }
    markUnfinished(path);
    folder.expectFiles(['trace.jsonl', 'logs/master.log', 'report.html']);
    return { folder, lock, earlierRun };
  } catch (error) {
    lock.release();
    throw cannotUseFolder(path, error);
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
    [LOCK]: 'lock',
    'logs/master.log': 'log',
    // An interrupted run's logs are moved, and they can start with anything that a node printed.
    ...(hasNodeFiles && withoutListedFiles(out, nodeFilesOf(nodeIds(config)))),
  };
}

/** @throws {Error} unless `config` repeats the folder's interrupted run, and that run found no failure. */
async function assertRepeats(path: string, config: ExperimentConfig): Promise<void> {
  // Without a provisional result, the run was killed before it started.
  if (!exists(join(path, 'result.json'))) return;
  const stored = StoredRun.open(path);
  const reason =
    stored.result.verdict === 'fail' ? 'it found a failure' : await differenceFrom(stored, config);
  if (reason === undefined) return;
  throw new Error(
    `It contains an interrupted run that can't be replaced, because ${reason}. Choose a different folder or remove this one.`,
  );
}

/** Compares a stored run with the run that `config` gives. An experiment without a seed gets the stored seed. */
async function differenceFrom(
  { result, code }: StoredRun,
  config: ExperimentConfig,
): Promise<string | undefined> {
  const plan = await resolveRun(config, config.seed ?? result.seed);
  const edited: string[] = [];
  const local = copyUserFiles(plan.config, plan, (name, text) => {
    if (!isSameCode(code.get(name) ?? '', text)) edited.push(name);
  });
  const now = resolveDraws(local, drawsOf(plan));
  if (result.versions?.murmuration !== packageVersion())
    return differingIdentity(result.config, now);
  const edits = edited.length > 0 ? `the code in ${joinWords(edited)} is different` : undefined;
  return differingSettings(result.config, now) ?? edits;
}
