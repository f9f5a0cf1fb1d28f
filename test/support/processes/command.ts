/** Runs commands in separate processes, as a user would. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { REPO_ROOT } from '../repository.ts';

export interface CommandExit {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The time between sending SIGINT and the process exiting, in milliseconds. */
  readonly afterMs: number;
}

/**
 * Runs `cmd/<name>.js` to completion.
 * @param interrupt Sends SIGINT as soon as stdout matches this pattern.
 */
export function command(
  name: string,
  args: readonly string[],
  interrupt?: RegExp,
  cwd = REPO_ROOT,
): Promise<CommandExit> {
  const child = spawn(process.execPath, [join(REPO_ROOT, `cmd/${name}.js`), ...args], { cwd });
  let [stdout, stderr, signalled] = ['', '', 0];
  child.stdout.on('data', (data: Buffer) => {
    stdout += data.toString();
    if (interrupt === undefined || signalled > 0 || !interrupt.test(stdout)) return;
    signalled = performance.now();
    child.kill('SIGINT');
  });
  child.stderr.on('data', (data: Buffer) => {
    stderr += data.toString();
  });
  return new Promise((resolve) => {
    child.on('close', (code) =>
      resolve({ code, stdout, stderr, afterMs: performance.now() - signalled }),
    );
  });
}
