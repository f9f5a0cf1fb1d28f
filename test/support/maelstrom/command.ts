/** Runs the `maelstrom` command in a child process, as a user would. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { REPO_ROOT } from '../repository.ts';

export interface MaelstromExit {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The time between sending the signal (see `RunOptions.until`) and the process exiting. */
  readonly endedMs: number;
  readonly cwd: string;
}

export interface RunOptions {
  readonly cwd?: string;
  /** Sends `signal` when the output matches this pattern. */
  readonly until?: RegExp;
  readonly signal?: NodeJS.Signals;
}

type Maelstrom = (args: readonly string[], options?: RunOptions) => Promise<MaelstromExit>;

/** Returns a function that runs `maelstrom` to completion in its own folder. */
export function maelstromIn(folder: () => string): Maelstrom {
  return (args, options = {}) => run(args, { cwd: folder(), ...options });
}

function run(
  args: readonly string[],
  options: RunOptions & { readonly cwd: string },
): Promise<MaelstromExit> {
  const { cwd, until, signal = 'SIGINT' } = options;
  const child = spawn(process.execPath, [join(REPO_ROOT, 'cmd/maelstrom.js'), ...args], { cwd });
  let [stdout, stderr, signalledAt] = ['', '', 0];
  const heard = (): void => {
    if (until === undefined || signalledAt > 0 || !until.test(stdout + stderr)) return;
    signalledAt = performance.now();
    child.kill(signal);
  };
  child.stdout.on('data', (data: Buffer) => {
    stdout += data.toString();
    heard();
  });
  child.stderr.on('data', (data: Buffer) => {
    stderr += data.toString();
    heard();
  });
  return new Promise((resolve) => {
    child.on('close', (code) => {
      const now = performance.now();
      resolve({ code, stdout, stderr, cwd, endedMs: now - signalledAt });
    });
  });
}
