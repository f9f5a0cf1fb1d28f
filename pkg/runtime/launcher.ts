/** Starts and signals node processes on this machine, reports their last errors, and leaves none behind. */
import { spawn, type ChildProcess } from 'node:child_process';
import { appendFileSync, closeSync, openSync, readFileSync } from 'node:fs';
import { errorCode, errorText, LabError, remedyFor } from '../core/errors.ts';
import { environmentFullError, invitationVariables, type Invitation } from './invitation.ts';
import { streamLog } from './log.ts';
import { Watchdog } from './watchdog.ts';
import { isRecord, tryParseJson, type UnknownRecord } from '../core/json.ts';

/** How a process ended. */
export interface ProcessEnd {
  /** The exit code, when it ended by itself. */
  readonly code: number | null;
  /** The signal that killed it. */
  readonly signal: string | null;
  /** The error at the end of its log; '' when there is none. */
  readonly lastWords: string;
}

export type Signal = 'SIGKILL' | 'SIGSTOP' | 'SIGCONT' | 'SIGTERM';

/** A process that was started. */
export interface Child {
  /** Its process id; undefined when it could not be started. */
  readonly pid: number | undefined;
  /** @returns false when it has ended. */
  signal(name: Signal): boolean;
}

/**
 * Variables that nodes do not inherit. Reading the certificates of NODE_EXTRA_CA_CERTS takes
 * longer than all the rest of a Node process's start, and nodes use none.
 */
const UNSET_VARIABLES = { NODE_EXTRA_CA_CERTS: undefined };

/** How much of a dead process's error is quoted in messages. */
const ERROR_CHARACTERS_MAX = 600;

/** If this process is killed, kills the nodes that are stuck in a loop and cannot exit. */
const watchdog = new Watchdog({ signal: 'KILL', graceS: 3 });

/** All living children of this process, across all launchers. */
const living = new Set<ChildProcess>();

/**
 * Sends a signal to a child. A child that failed to start has no pid, and Node would signal this
 * process's group instead.
 */
function signalChild(child: ChildProcess, name: Signal): boolean {
  return child.pid !== undefined && child.kill(name);
}

/** The last resort if this process dies of an exception: no child outlives it. */
function killLiving(): void {
  for (const child of living) signalChild(child, 'SIGKILL');
}

/** Starts nodes on one machine, signals them, and leaves none behind. */
export interface Launcher {
  /**
   * Starts a node. Never throws: a failure, or a call after shutdown, is reported later as the child's end.
   * @param logFile Receives the child's output. If undefined, the child shares the output of this process.
   */
  start(
    invitation: Invitation,
    logFile: string | undefined,
    ended: (end: ProcessEnd) => void,
  ): Child;
  /**
   * Waits until all children have ended, and kills those that are left after `graceMs`. No more children can be
   * started afterwards.
   */
  reap(graceMs: number): Promise<void>;
  /** Sends SIGTERM to all children, and then acts like `reap`. */
  end(graceMs: number): Promise<void>;
}

export class LocalLauncher implements Launcher {
  readonly #stdout: number;
  readonly #alive = new Set<ChildProcess>();
  readonly #killAll = (): void => {
    for (const child of this.#alive) signalChild(child, 'SIGKILL');
  };
  #onAllEnded: () => void = () => undefined;
  #ending = false;

  /** @param stdout The descriptor for the stdout of children without a log. */
  constructor(stdout = 1) {
    this.#stdout = stdout;
  }

  start(
    invitation: Invitation,
    logFile: string | undefined,
    ended: (end: ProcessEnd) => void,
  ): Child {
    let child: ChildProcess;
    try {
      if (this.#ending) throw new LabError('ERR_SPAWN', 'the node that was to start it is ending');
      child = spawnNode(invitation, logFile, this.#stdout);
    } catch (error) {
      // No file descriptor is left, the folder of the logs is gone, or the launcher is shutting down.
      setImmediate(() => ended({ code: null, signal: null, lastWords: withRemedy(error) }));
      return { pid: undefined, signal: () => false };
    }
    if (living.size === 0) process.once('exit', killLiving);
    living.add(child);
    const { pid } = child;
    if (pid !== undefined) watchdog.watch(pid);
    this.#alive.add(child);
    const readError =
      logFile === undefined
        ? forwardStderr(child)
        : (code: number | null) => readLastError(logFile, code);
    const end = (code: number | null, signal: string | null, text: string): void => {
      if (!this.#alive.delete(child)) return;
      living.delete(child);
      if (pid !== undefined) watchdog.release(pid);
      if (living.size === 0) process.off('exit', killLiving);
      if (this.#alive.size === 0) this.#onAllEnded();
      ended({ code, signal, lastWords: text });
    };
    child.once('error', (error) => end(null, null, withRemedy(error)));
    // `close` comes after `exit`, once all of the child's output has been read.
    child.once(logFile === undefined ? 'close' : 'exit', (code, signal) =>
      end(code, signal, readError(code)),
    );
    return { pid: child.pid, signal: (name) => this.#alive.has(child) && signalChild(child, name) };
  }

  async reap(graceMs: number): Promise<void> {
    this.#ending = true;
    if (this.#alive.size === 0) return;
    const timer = setTimeout(this.#killAll, graceMs);
    await new Promise<void>((resolve) => {
      this.#onAllEnded = resolve;
    });
    clearTimeout(timer);
  }

  end(graceMs: number): Promise<void> {
    for (const child of this.#alive) signalChild(child, 'SIGTERM');
    return this.reap(graceMs);
  }
}

function spawnNode(
  invitation: Invitation,
  logFile: string | undefined,
  stdout: number,
): ChildProcess {
  const log = logFile === undefined ? undefined : openSync(logFile, 'a');
  try {
    return spawn(process.execPath, [invitation.program], {
      stdio: log === undefined ? ['ignore', stdout, 'pipe'] : ['ignore', log, log],
      env: {
        ...process.env,
        ...UNSET_VARIABLES,
        ...invitationVariables(invitation),
      },
    });
  } catch (error) {
    throw errorCode(error) === 'E2BIG' ? environmentFullError(invitation) : error;
  } finally {
    if (log !== undefined) closeSync(log);
  }
}

/**
 * Copies a child's stderr to that of this process.
 * @returns a function that gives the last error in it.
 */
function forwardStderr(child: ChildProcess): () => string {
  let tail = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    process.stderr.write(text);
    tail = (tail + text).slice(-4 * ERROR_CHARACTERS_MAX);
  });
  return () => truncate(lastError(tail));
}

/**
 * The last error in a process's log. If it failed without logging one, its exit is logged here,
 * which also shows whether the log is writable.
 */
export function readLastError(logFile: string, code: number | null): string {
  try {
    const readError = truncate(lastError(readFileSync(logFile, 'utf8')));
    if (readError === '' && code !== null && code !== 0) {
      const log = streamLog('launcher', { write: (line) => appendFileSync(logFile, line) });
      log('warn', 'the process exited without logging an error', { code });
    }
    return readError;
  } catch (error) {
    return `its log cannot be written: ${withRemedy(error)}`;
  }
}

/** The error at the end of a log: from its last line if that is a log entry, or else from what Node itself wrote. */
function lastError(log: string): string {
  const line = log.trimEnd().split('\n').at(-1) ?? '';
  // The node's program may write lines that aren't log entries.
  const entry = tryParseJson(line);
  const { level, event, why }: UnknownRecord = isRecord(entry) ? entry : {};
  if (level === undefined) return extractThrownError(log.trimEnd());
  if (level !== 'error') return '';
  return [event, why].filter((text) => typeof text === 'string').join(': ');
}

/** The text from the start of the uncaught error that Node printed; all of the text if there is none. */
function extractThrownError(text: string): string {
  const at = text.search(
    /^\w*Error\b[^\n]*(?:\n {4}at [^\n]*)*\s*(?:\{[^{}]*\}\s*)?(?:Node\.js \S+)?$/m,
  );
  return at < 0 ? text : text.slice(at);
}

/** Keeps the beginning, which is the most informative part of an error. */
function truncate(text: string): string {
  return text.length <= ERROR_CHARACTERS_MAX ? text : `${text.slice(0, ERROR_CHARACTERS_MAX)}...`;
}

function withRemedy(error: unknown): string {
  const remedy = remedyFor(error);
  return remedy === undefined ? errorText(error) : `${errorText(error)}. ${remedy}`;
}

/** A process that was never started has neither an exit code nor a signal. */
export function describeProcessEnd({ code, signal, lastWords }: ProcessEnd): string {
  if (code === null && signal === null) return lastWords;
  const cause = signal === null ? `exit code ${code}` : signal;
  return lastWords === '' ? cause : `${cause}: ${lastWords}`;
}
