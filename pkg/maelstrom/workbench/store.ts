/**
 * Creates the run folder, `store/<workload>/<time>`, along with the symlinks that Maelstrom users expect:
 * `store/current`, `store/latest`, and `store/<workload>/latest`.
 */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { errorText, LabError } from '../../core/errors.ts';
import { shortList } from '../../core/wording.ts';
import { linkFolder, localStamp, makeFolder, makeFreshFolder } from '../../trace/folder.ts';

interface StoreFolder {
  readonly path: string;
  readonly logs: string;
  /** Updates the `latest` symlinks. Call this after writing the results. */
  readonly linkLatest: () => void;
}

/**
 * @param out The folder to use, or undefined to create a new one in the store.
 * @throws {LabError} `ERR_RUN_FOLDER` if the folder can't be created or isn't empty.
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
    throw new LabError(
      'ERR_RUN_FOLDER',
      `Can't use ${wanted} as the run folder: ${errorText(error)}`,
    );
  }
}

/** Formats a date in local time, like `20261120T142501.123`. */
function folderNameOf(now: Date): string {
  const { day, time } = localStamp(now);
  return `${day}T${time}.${String(now.getMilliseconds()).padStart(3, '0')}`;
}

function makeEmptyFolder(path: string): string {
  const names = existsSync(path) ? readdirSync(path) : [];
  if (names.length > 0)
    throw new Error(`The folder must be empty, but it contains ${shortList(names, 4)}.`);
  makeFolder(path);
  return path;
}
