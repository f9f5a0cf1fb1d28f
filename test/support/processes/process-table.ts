/**
 * Reads the process table with `ps`, which takes the same options on Linux and macOS. Portable tests should use this
 * instead of `/proc`. On Debian, `ps` is in the `procps` package.
 */
import { execFileSync } from 'node:child_process';

export interface ProcessEntry {
  readonly pid: number;
  readonly isStopped: boolean;
  /** The command line, followed by the environment if that was requested. */
  readonly text: string;
}

/** This user's live processes. Don't print entries that include the environment, because it may contain secrets. */
export function processTable({ withEnvironment = false } = {}): ProcessEntry[] {
  // Use BSD-style options without a dash, because `e` shows the environment, while `-e` selects every process.
  const args = [withEnvironment ? 'xeww' : 'xww', '-o', 'pid=', '-o', 'state=', '-o', 'command='];
  const output = execFileSync('ps', args, { encoding: 'latin1', maxBuffer: Infinity });
  return [...output.matchAll(/^ *(\d+) +(\S+) +(.*)$/gm)]
    .filter(([, , state = '']) => !state.startsWith('Z'))
    .map(([, pid, state = '', text = '']) => ({
      pid: Number(pid),
      isStopped: state.startsWith('T'),
      text,
    }));
}

/** Looks up a process by its PID, and returns undefined if it has exited. */
export function processEntry(
  pid: number,
  options?: { readonly withEnvironment: boolean },
): ProcessEntry | undefined {
  return processTable(options).find((entry) => entry.pid === pid);
}
