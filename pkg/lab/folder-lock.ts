/**
 * Locks the folder of a sweep or search shard. Each process appends a line to a claims file, and the first live process
 * in the file holds the lock. Every process sees the lines in the same order, so if two start together, exactly one
 * wins. A killed process doesn't leave a stale lock. The lock only works within one machine.
 */
import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync, rmSync } from 'node:fs';
import { LabError, errorCode } from '../core/errors.ts';
import { cannotWriteInFolder } from './run-folder.ts';

interface Claim {
  readonly pid: number;
  readonly token: string;
}

export class FolderLock {
  /** The tokens of this process's claims. They let us recognize a stale claim from a process with the same PID. */
  static readonly #held = new Set<string>();
  readonly #path: string;
  readonly #token: string;

  private constructor(path: string, token: string) {
    this.#path = path;
    this.#token = token;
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
      throw new LabError(
        'ERR_RUN_FOLDER',
        `Process ${holder.pid} is already using this folder. Wait for it to finish, or choose a different ` +
          `--out folder. If process ${holder.pid} is an unrelated program, remove ${path}.`,
      );
    }
  }

  release(): void {
    FolderLock.#held.delete(this.#token);
    rmSync(this.#path, { force: true });
  }

  static #isAlive({ pid, token }: Claim): boolean {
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
    appendFileSync(path, `${process.pid} ${token}\n`);
  } catch (error) {
    throw cannotWriteInFolder(path, error);
  }
}

function claimsIn(path: string): readonly Claim[] {
  let text = '';
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') throw error;
  }
  return text.split('\n').flatMap((line): readonly Claim[] => {
    const [, pid, token] = /^(\d+) ([\w-]+)$/.exec(line) ?? [];
    return pid === undefined || token === undefined ? [] : [{ pid: Number(pid), token }];
  });
}
