/**
 * A run folder holds `result.json`, `report.html`, the resolved `config.yaml`, and `trace.jsonl`. `logs` has
 * `master.log`, each `<node>.log`, and `<node>.memory.jsonl`, the stable storage that a node reads when it restarts
 * over TCP.
 */

import { appendFileSync, createWriteStream, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  exists,
  linkFolder,
  localStamp,
  makeFolder,
  makeFreshFolder,
  replaceFile,
} from '../../trace/folder.ts';
import { folderName } from '../../config/folder-name.ts';
import { OutputFolder, type OutputFolderOptions } from './output-folder.ts';
import { type OutputFiles, filesInFormat } from './own-files.ts';
import { MARKER_FILES, type OutputKind } from '../stored/stored-folder.ts';
import type { Result } from '../../experiment/experiment.ts';
import { streamLog, type Log } from '../../runtime/log.ts';
import { cannotWriteInFolder, cannotUseFolder } from './folder-error.ts';

/** The files that identify the results which `report` can't open. */
const OTHER_MARKERS = [
  ['counterexample.txt', 'model check'],
  ['survey.json', 'survey'],
  ['grades.json', 'grading'],
] as const;

type ResultKind = OutputKind | (typeof OTHER_MARKERS)[number][1];

export interface RunFolderOptions extends Omit<OutputFolderOptions, 'check'> {
  /** What the folder will hold. Default: a run. */
  readonly holds?: ResultKind;
  /** Whether to point `runs/latest` at this folder right away. If false, that waits until `markLatest` is called. */
  readonly isLatest?: boolean;
  readonly now?: Date;
}

export class RunFolder extends OutputFolder {
  #unsaved: unknown;
  /** The nodes that `log` has been called for. */
  readonly #logged = new Set<string>();

  /**
   * Creates and locks the folder. For a single run, use `claimRunFolder`.
   * @param out The folder's path. Default: `runs/<time>-<name>`, with `runs/latest` linking to it.
   * @throws {LabError} `ERR_RUN_FOLDER` if it can't be created or is in use, or if results or a user's files are in the way.
   */
  static create(
    out: string | undefined,
    name: string,
    { holds = 'run', isLatest = true, now = new Date(), ...options }: RunFolderOptions = {},
  ): RunFolder {
    const { day, time } = localStamp(now);
    const wanted = resolve(out ?? join('runs', `${day}-${time}-${folderName(name)}`));
    let folder: RunFolder | undefined;
    try {
      const path = out === undefined ? makeFreshFolder(wanted) : wanted;
      folder = new RunFolder(path, {
        ...options,
        check: (_, isUnfinished) => assertNoResults(path, holds, isUnfinished),
      });
      if (holds === 'run') makeFolder(folder.logs);
      if (out === undefined && isLatest) folder.markLatest();
      return folder;
    } catch (error) {
      folder?.release();
      throw cannotUseFolder(wanted, error);
    }
  }

  /** Points the `latest` link in the parent folder at this folder. */
  markLatest(): void {
    linkFolder(join(dirname(this.path), 'latest'), this.path);
  }

  get logs(): string {
    return join(this.path, 'logs');
  }

  /**
   * Creates an empty log folder for one of several runs. Logs are opened for appending, and the nodes' stable storage
   * is kept with them, so a run must never see files from an earlier run.
   * @throws {LabError} `ERR_RUN_FOLDER`.
   */
  freshLogs(name: string): string {
    const path = join(this.logs, name);
    try {
      return makeFreshFolder(path);
    } catch (error) {
      throw cannotWriteInFolder(path, error);
    }
  }

  get trace(): string {
    return join(this.path, 'trace.jsonl');
  }

  /** @throws {LabError} `ERR_RUN_FOLDER`. */
  writeConfig(yaml: string): void {
    this.writeFile('config.yaml', yaml);
  }

  /** @throws {LabError} `ERR_RUN_FOLDER`. */
  writeFile(name: string, text: string): void {
    const file = join(this.path, name);
    try {
      this.expectFiles([name]);
      replaceFile(file, text);
    } catch (error) {
      throw cannotWriteInFolder(file, error);
    }
  }

  /** Like `writeFile`, but leaves any error to `assertSaved`, so that the command can print its verdict first. */
  saveFile(name: string, text: string): void {
    try {
      this.writeFile(name, text);
    } catch (error) {
      this.#unsaved ??= error;
    }
  }

  /** @throws {LabError} `ERR_RUN_FOLDER` if `saveFile` has failed. */
  assertSaved(): void {
    if (this.#unsaved !== undefined) throw this.#unsaved;
  }

  /**
   * Appends a protocol's log entry to the node's log. The entry is also in the trace, so a failed write is harmless.
   */
  log(node: string, entry: object): void {
    try {
      this.#logged.add(node);
      appendFileSync(join(this.logs, `${node}.log`), `${JSON.stringify(entry)}\n`);
    } catch {
      // Ignore the error. Disk problems are reported when the trace is written.
    }
  }

  /** Removes what `log` has written. */
  clearLogs(): void {
    for (const node of this.#logged) rmSync(join(this.logs, `${node}.log`), { force: true });
  }

  /** @throws {LabError} `ERR_RUN_FOLDER`. */
  writeResult(result: Result): void {
    this.writeFile('result.json', `${JSON.stringify(result, null, 2)}\n`);
  }
}

/** The files that the nodes' processes write: their logs and their stable storage. */
export function nodeFilesOf(ids: readonly string[]): OutputFiles {
  return {
    ...filesInFormat(
      ids.map((id) => `logs/${id}.log`),
      'log',
    ),
    ...filesInFormat(
      ids.map((id) => `logs/${id}.memory.jsonl`),
      'storage',
    ),
  };
}

/**
 * Throws if the folder holds a different kind of result, or a finished run or grading. Any other command may reuse a
 * folder of its own kind, to resume or to start over.
 */
export function assertNoResults(path: string, holds?: ResultKind, isUnfinished = false): void {
  const markers = [...MARKER_FILES, ...OTHER_MARKERS];
  const [file, found] = markers.find(([name]) => exists(join(path, name))) ?? [];
  const isFinal = (holds === 'run' || holds === 'grading') && !isUnfinished;
  if (found === undefined || (found === holds && !isFinal)) return;
  const what = found === holds ? `another ${found}` : `a ${found}`;
  throw new Error(
    `It already contains ${file}, so it may hold the results of ${what}. Choose a different folder.`,
  );
}

/** Writes `logs/master.log` in a run folder. */
interface MasterLog {
  readonly write: Log;
  /** Resolves when the file is closed. */
  readonly end: () => Promise<void>;
}

export function openMasterLog({ logs }: RunFolder): MasterLog {
  const stream = createWriteStream(join(logs, 'master.log'));
  // Ignore write errors, so that a logging failure doesn't end the run.
  stream.on('error', () => undefined);
  const closed = new Promise<void>((done) => void stream.once('close', done));
  return {
    write: streamLog('master', stream),
    end: () => {
      stream.end();
      return closed;
    },
  };
}
