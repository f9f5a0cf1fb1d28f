/**
 * The folder of a run: `store/<workload>/<time>`, with the links `store/current`, `store/latest` and
 * `store/<workload>/latest`, where users of Maelstrom expect them.
 */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { errorText, LabError } from '../../core/errors.ts';
import { linkFolder, localStamp, makeFolder, makeFreshFolder } from '../../trace/folder.ts';

export class StoreFolder {
  readonly path: string;
  /** The top folder of the store; undefined when the user chose a folder. */
  readonly #store: string | undefined;
  readonly #workload: string;

  private constructor(path: string, workload: string, store: string | undefined) {
    this.path = path;
    this.#workload = workload;
    this.#store = store;
  }

  /**
   * @param out The folder; undefined: a new folder in the store.
   * @throws {LabError} `ERR_RUN_FOLDER` when it cannot be created, or is not empty.
   */
  static create(workload: string, out: string | undefined, now: Date): StoreFolder {
    const store = resolve('store');
    const path = resolve(out ?? join(store, workload, folderNameOf(now)));
    try {
      const fresh = out === undefined ? makeFreshFolder(path) : makeEmptyFolder(path);
      mkdirSync(join(fresh, 'node-logs'));
      const folder = new StoreFolder(fresh, workload, out === undefined ? store : undefined);
      folder.#link('current');
      return folder;
    } catch (error) {
      throw new LabError('ERR_RUN_FOLDER', `cannot use the folder ${path}: ${errorText(error)}`);
    }
  }

  get logs(): string {
    return join(this.path, 'node-logs');
  }

  /** Must be called when the results are written. */
  linkLatest(): void {
    this.#link('latest');
    this.#link(join(this.#workload, 'latest'));
  }

  #link(name: string): void {
    if (this.#store === undefined) return;
    linkFolder(join(this.#store, name), this.path);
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
