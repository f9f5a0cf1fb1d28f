/** Measures a command's time and memory, and compares them between two builds. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { REPO_ROOT } from '../support/repository.ts';

export interface Cost {
  readonly seconds: number;
  /** The peak memory of the largest Node.js process. */
  readonly megabytes: number;
}

const RATIO_MAX = 1.5;
/** Smaller increases than these are noise. */
const NOISE: Cost = { seconds: 1, megabytes: 40 };
const TIMEOUT_MS = 600_000;

/** @param scratch A folder for the measurement's files. */
export async function runMeasured(
  command: string,
  args: readonly string[],
  cwd: string,
  scratch: string,
) {
  const [hook, peaks] = [join(scratch, 'peak.cjs'), join(scratch, 'peaks.txt')];
  writeFileSync(peaks, '0');
  writeFileSync(
    hook,
    `process.on('exit', () => require('node:fs').appendFileSync(${JSON.stringify(peaks)}, ' ' + process.resourceUsage().maxRSS));`,
  );
  const began = performance.now();
  const child = spawn(command, args, {
    cwd,
    env: { ...process.env, REPO: REPO_ROOT, NODE_OPTIONS: `--require=${JSON.stringify(hook)}` },
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: TIMEOUT_MS,
  });
  const [stdout, stderr, [code, signal]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit'),
  ]);
  const megabytes = Math.max(...readFileSync(peaks, 'utf8').split(' ').map(Number)) / 1024;
  return {
    stdout,
    stderr,
    exitCode: code ?? signal,
    cost: { seconds: (performance.now() - began) / 1000, megabytes },
  };
}

/** Describes each cost that has grown by more than half. */
export function costIncreases(before: Cost, after: Cost): readonly string[] {
  return (['seconds', 'megabytes'] as const)
    .filter(
      (unit) =>
        before[unit] > 0 &&
        after[unit] > Math.max(RATIO_MAX * before[unit], before[unit] + NOISE[unit]),
    )
    .map((unit) => `${unit}: ${before[unit].toFixed(1)} -> ${after[unit].toFixed(1)}`);
}
