/**
 * The folder of a run: `store/<workload>/<time>`, with the links `store/current`, `store/latest` and
 * `store/<workload>/latest`, where users of Maelstrom expect them.
 */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { errorText, LabError } from '../../core/errors.ts';
import { linkFolder, localStamp, makeFolder, makeFreshFolder } from '../../trace/folder.ts';

interface StoreFolder {
  readonly path: string;
  readonly logs: string;
  /** Must be called when the results are written. */
  readonly linkLatest: () => void;
}

/**
 * @param out The folder; undefined: a new folder in the store.
 * @throws {LabError} `ERR_RUN_FOLDER` when it cannot be created, or is not empty.
 */
export function createStoreFolder(
  workload: string,
  out: string | undefined,
  now: Date,
): StoreFolder {
  const store = resolve('store');
  const wanted = resolve(out ?? join(store, workload, folderNameOf(now)));
  try {
    const path = out === undefined ? makeFreshFolder(wanted) : makeEmptyFolder(wanted);
    const link = (...names: readonly string[]): void => {
      if (out === undefined) for (const name of names) linkFolder(join(store, name), path);
    };
    const logs = join(path, 'node-logs');
    mkdirSync(logs);
    link('current');
    return { path, logs, linkLatest: () => link('latest', join(workload, 'latest')) };
  } catch (error) {
    throw new LabError('ERR_RUN_FOLDER', `cannot use the folder ${wanted}: ${errorText(error)}`);
  }
}

/** `20261120T142501.123`, in local time. */
function folderNameOf(now: Date): string {
  const { day, time } = localStamp(now);
  return `${day}T${time}.${String(now.getMilliseconds()).padStart(3, '0')}`;
}

function makeEmptyFolder(path: string): string {
  if (existsSync(path) && readdirSync(path).length > 0) throw new Error('it is not empty');
  makeFolder(path);
  return path;
}
