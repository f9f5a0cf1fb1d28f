/** Runs programs that import the package by name, as a user's code would. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandExit } from './command.ts';
import { REPO_ROOT } from '../repository.ts';

/** A timeout that's far longer than any of these programs needs, even on a busy machine. */
const BOUND_MS = 120_000;

/**
 * Runs a program to completion in a separate process.
 * @param extension `mjs` for an ES module, or `cjs` for CommonJS.
 */
export async function runModule(
  text: string,
  extension: 'mjs' | 'cjs' = 'mjs',
): Promise<CommandExit> {
  // Write the program inside the package's folder, so that it can import the package by name.
  const folder = mkdtempSync(join(REPO_ROOT, 'dist/program-'));
  const file = join(folder, `program.${extension}`);
  writeFileSync(file, text);
  const begin = performance.now();
  const child = spawn(process.execPath, [file], { timeout: BOUND_MS, killSignal: 'SIGKILL' });
  let [stdout, stderr] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (data: string) => (stdout += data));
  child.stderr.setEncoding('utf8').on('data', (data: string) => (stderr += data));
  try {
    return await new Promise((resolve) => {
      child.on('close', (code) => {
        resolve({ code, stdout, stderr, afterMs: performance.now() - begin });
      });
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}
