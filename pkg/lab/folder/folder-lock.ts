/**
 * Locks an output folder. Each process appends a line to a claims file, and the first live process in the file holds
 * the lock. Every process sees the lines in the same order, so if two start together, exactly one wins. A killed
 * process doesn't leave a stale lock. We can't tell whether a process on another host is alive, so the holder renews
 * its claim regularly, and claims from other hosts expire.
 */
import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { LabError, errorCode } from '../../core/errors.ts';
import { cannotWriteInFolder } from './folder-error.ts';

/** The claims file of every command. */
export const LOCK_FILE = 'murmuration.lock';

const RENEW_MS = 10_000;
const EXPIRY_MS = 60_000;

interface Claim {
  readonly pid: number;
  readonly token: string;
  readonly host: string;
  /** When the claim was last renewed, in ms since the Unix epoch. */
  readonly atMs: number;
}

export class FolderLock {
  /** The tokens of this process's claims. They let us recognize a stale claim from a process with the same PID. */
  static readonly #held = new Set<string>();
  readonly #path: string;
  readonly #token: string;
  readonly #renewal: NodeJS.Timeout;

  private constructor(path: string, token: string) {
    this.#path = path;
    this.#token = token;
    this.#renewal = setInterval(() => tryAppend(path, token), RENEW_MS).unref();
  }

  /**
   * @param path The claims file, which exists while the lock is held.
   * @throws {LabError} `ERR_RUN_FOLDER` if another process holds the lock.
   */
  static take(path: string): FolderLock {
    const token = randomUUID();
    FolderLock.#held.add(token);
    for (;;) {
      append(path, token);
      const claims = claimsIn(path);
      // Retry if our claim is missing. The previous holder may have removed the file after we appended to it.
      if (!claims.some((claim) => claim.token === token)) continue;
      const holder = claims.find((claim) => FolderLock.#isAlive(claim));
      if (holder === undefined || holder.token === token) {
        // Check that our claim is still there, because the previous holder may have removed the file since we read it.
        if (claimsIn(path).some((claim) => claim.token === token))
          return new FolderLock(path, token);
        continue;
      }
      FolderLock.#held.delete(token);
      throw inUseError(holder, path);
    }
  }

  release(): void {
    clearInterval(this.#renewal);
    FolderLock.#held.delete(this.#token);
    try {
      rmSync(this.#path, { force: true });
    } catch {
      // The claim ends with this process, and an error here would hide the one that ended the run.
    }
  }

  static #isAlive({ pid, token, host, atMs }: Claim): boolean {
    if (host !== hostname()) return Date.now() - atMs < EXPIRY_MS;
    if (pid === process.pid) return FolderLock.#held.has(token);
    try {
      process.kill(pid, 0);
      return true;
    } catch (error) {
      return errorCode(error) === 'EPERM';
    }
  }
}

function append(path: string, token: string): void {
  try {
    appendFileSync(path, `${process.pid} ${token} ${hostname()} ${Date.now()}\n`);
  } catch (error) {
    throw cannotWriteInFolder(path, error);
  }
}

function tryAppend(path: string, token: string): void {
  try {
    append(path, token);
  } catch {
    // Ignore the error. Disk problems are reported when the results are written.
  }
}

function claimsIn(path: string): readonly Claim[] {
  let text = '';
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') throw error;
  }
  // A renewal replaces the claim but keeps its position.
  const claims = new Map<string, Claim>();
  for (const line of text.split('\n')) {
    const [, pid, token, host = '', atMs] = /^(\d+) ([\w-]+) (.*) (\d+)$/.exec(line) ?? [];
    if (token !== undefined)
      claims.set(token, { pid: Number(pid), token, host, atMs: Number(atMs) });
  }
  return [...claims.values()];
}

function inUseError({ pid, host }: Claim, path: string): LabError {
  const ifStale =
    host === hostname()
      ? `If process ${pid} is an unrelated program, remove ${path}.`
      : `If that process was killed, its lock expires within ${EXPIRY_MS / 1000} s.`;
  return new LabError(
    'ERR_RUN_FOLDER',
    `Process ${pid} on ${host} is already using this folder. Wait for it to finish, or choose a different --out folder. ${ifStale}`,
  );
}
