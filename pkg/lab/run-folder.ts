/** The folder of one run: `result.json`, `config.yaml` (resolved), `trace.jsonl`, `logs/<node>.log`. */

import { appendFileSync, mkdirSync, realpathSync, rmSync, createWriteStream } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { LabError, errorText } from '../core/errors.ts';
import {
  exists,
  linkFolder,
  localStamp,
  makeFolder,
  makeFreshFolder,
  replaceFile,
} from '../trace/folder.ts';
import { folderName } from '../config/folder-name.ts';
import { outputKindIn, type OutputKind } from './stored/stored-folder.ts';
import type { Result } from '../experiment/experiment.ts';
import { streamLog, type Log } from '../runtime/log.ts';

interface RunFolderOptions {
  /** The experiment file, which must not be overwritten. */
  readonly source?: string;
  /** What will be written there. Default: a run. */
  readonly holds?: 'run' | 'sweep' | 'search';
  /** False: `runs/latest` is left alone until `markLatest`. */
  readonly isLatest?: boolean;
  readonly now?: Date;
}

export class RunFolder {
  readonly path: string;

  private constructor(path: string) {
    this.path = path;
  }

  /**
   * Creates the folder.
   * @param out Its path. Default: `runs/<time>-<name>`, to which `runs/latest` then links.
   * @throws {LabError} `ERR_RUN_FOLDER` when it cannot be created, or already holds results or a user's experiment.
   */
  static create(
    out: string | undefined,
    name: string,
    { source, holds = 'run', isLatest = true, now = new Date() }: RunFolderOptions = {},
  ): RunFolder {
    const { day, time } = localStamp(now);
    const wanted = resolve(out ?? join('runs', `${day}-${time}-${folderName(name)}`));
    let path = wanted;
    try {
      if (out === undefined) path = makeFreshFolder(wanted);
      assertNoResults(path, holds);
      assertOwnFolder(path, { mark: 'logs', source });
      makeFolder(join(path, 'logs'));
      const folder = new RunFolder(path);
      if (out === undefined && isLatest) folder.markLatest();
      return folder;
    } catch (error) {
      const message = `cannot use the run folder ${wanted}: ${errorText(error)}`;
      throw new LabError('ERR_RUN_FOLDER', message, { cause: error });
    }
  }

  /** Links `latest`, beside this folder, to it. */
  markLatest(): void {
    linkFolder(join(dirname(this.path), 'latest'), this.path);
  }

  get logs(): string {
    return join(this.path, 'logs');
  }

  /**
   * Creates an empty folder for the logs of one of several runs. Logs are appended to, and the nodes' stable
   * storage lies among them, so a run must not find the files of an earlier one.
   * @throws {LabError} `ERR_RUN_FOLDER`.
   */
  freshLogs(name: string): string {
    const path = join(this.logs, name);
    try {
      rmSync(path, { recursive: true, force: true });
      mkdirSync(path);
    } catch (error) {
      throw cannotWriteInFolder(path, error);
    }
    return path;
  }

  get trace(): string {
    return join(this.path, 'trace.jsonl');
  }

  /** @throws {LabError} `ERR_RUN_FOLDER`. */
  writeConfig(yaml: string): void {
    this.writeFile(CONFIG, yaml);
  }

  /** @throws {LabError} `ERR_RUN_FOLDER`. */
  writeFile(name: string, text: string): void {
    const file = join(this.path, name);
    try {
      replaceFile(file, text);
    } catch (error) {
      throw cannotWriteInFolder(file, error);
    }
  }

  /** Appends a protocol's log entry to the log of its node. The trace has it too, so a failed write loses nothing. */
  log(node: string, entry: object): void {
    try {
      appendFileSync(join(this.logs, `${node}.log`), `${JSON.stringify(entry)}\n`);
    } catch {
      // Writing the trace reports problems with the disk.
    }
  }

  /** @throws {LabError} `ERR_RUN_FOLDER`. */
  writeResult(result: Result): void {
    this.writeFile('result.json', `${JSON.stringify(result, null, 2)}\n`);
  }
}

/** The name of the experiment file that the lab writes. Users may give their own the same name. */
const CONFIG = 'config.yaml';

interface Ownership {
  /** A file or folder whose presence shows that the lab wrote the `config.yaml` beside it. */
  readonly mark: string;
  /** The file of the experiment that is about to be written into the folder. */
  readonly source: string | undefined;
}

/**
 * Keeps the lab from overwriting a user's experiment.
 * @throws {Error} when the folder has a `config.yaml` that the lab must not replace.
 */
export function assertOwnFolder(path: string, { mark, source }: Ownership): void {
  const config = join(path, CONFIG);
  if (!exists(config)) return;
  if (source !== undefined && exists(source) && realpathSync(source) === realpathSync(config)) {
    throw new Error(`its ${CONFIG} is the experiment itself, and would be replaced`);
  }
  if (!exists(join(path, mark))) {
    throw new Error(
      `it holds a ${CONFIG} which the lab has not written, and which would be replaced`,
    );
  }
}

/**
 * Refuses to overwrite a run's result or the page of another kind of output. An interrupted sweep
 * may continue in its folder, and an interrupted search may start again.
 */
function assertNoResults(path: string, holds: OutputKind): void {
  const found = outputKindIn(path);
  if (found === undefined || (found === holds && holds !== 'run')) return;
  const what = found === holds ? `another ${found}` : `a ${found}`;
  throw new Error(`it holds the results of ${what}; name another folder, or remove this one`);
}

export function cannotWriteInFolder(path: string, cause: unknown): LabError {
  return new LabError('ERR_RUN_FOLDER', `cannot write ${path}: ${errorText(cause)}`, { cause });
}

/** Writes `logs/master.log` in the folder of a run. */
interface MasterLog {
  readonly write: Log;
  /** Resolves when the file is closed. */
  readonly end: () => Promise<void>;
}

export function openMasterLog({ logs }: RunFolder): MasterLog {
  const stream = createWriteStream(join(logs, 'master.log'));
  // Failing to write the log does not end the run.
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
