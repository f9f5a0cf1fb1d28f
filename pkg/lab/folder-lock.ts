/**
 * Keeps a second process out of the folder of a sweep or of a part of a search. Each process appends a line to a
 * file of claims, and the first live process in that file holds the lock: all see appended lines in the
 * same order. So a killed process blocks no other, and if two begin at once, one gets in. This
 * works among the processes of one machine.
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
  /** The tokens of this process, to tell its claims from those of an earlier process with the same pid. */
  static readonly #held = new Set<string>();
  readonly #path: string;
  readonly #token: string;

  private constructor(path: string, token: string) {
    this.#path = path;
    this.#token = token;
  }

  /**
   * @param path The file of claims; it exists while the lock is held.
   * @throws {LabError} `ERR_RUN_FOLDER` when another process holds it.
   */
  static take(path: string): FolderLock {
    const token = randomUUID();
    FolderLock.#held.add(token);
    for (;;) {
      append(path, token);
      const claims = claimsIn(path);
      // The previous holder may have removed the file with this claim in it.
      if (!claims.some((claim) => claim.token === token)) continue;
      const holder = claims.find((claim) => FolderLock.#isAlive(claim));
      if (holder === undefined || holder.token === token) {
        // A holder that has ended since the file was read may have removed it, and this claim with it.
        if (claimsIn(path).some((claim) => claim.token === token))
          return new FolderLock(path, token);
        continue;
      }
      FolderLock.#held.delete(token);
      throw new LabError(
        'ERR_RUN_FOLDER',
        `process ${holder.pid} is at work in the same folder; wait until it has ended, or take another ` +
          `--out (if ${holder.pid} is some other program, remove ${path})`,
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
