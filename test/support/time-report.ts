/** Summarizes the file that `test-times.ts` writes. `.ci/run` prints the summary, and never fails because of it. */
import { readFileSync } from 'node:fs';
import { median, sum } from 'd3-array';
import type { TestTime } from './test-times.ts';

/** The CPU time that CONTRIBUTING.md allows one test, on a machine whose benchmark takes `REFERENCE_MS`. */
const BUDGET_SECONDS = 5;
export const REFERENCE_MS = 14;

export function timeReport(times: readonly TestTime[]): readonly string[] {
  const benchmarkMs = median(times, (time) => time.benchmarkMs) ?? REFERENCE_MS;
  const budget = (BUDGET_SECONDS * benchmarkMs) / REFERENCE_MS;
  const folders = [...Map.groupBy(times, ({ file }) => file.split('/', 2).join('/'))]
    .map(([name, own]) => ({ name, seconds: sum(own, (time) => time.cpuSeconds) }))
    .toSorted((a, b) => b.seconds - a.seconds);
  const costly = times
    .filter(({ cpuSeconds, title }) => title !== undefined && cpuSeconds > budget)
    .toSorted((a, b) => b.cpuSeconds - a.cpuSeconds);
  return [
    'CPU time by folder:',
    ...folders.map(({ name, seconds }) => `${seconds.toFixed(0).padStart(6)} s  ${name}`),
    `Tests over the budget of ${budget.toFixed(1)} s of CPU time on this machine: ${costly.length}`,
    ...costly.map(
      ({ cpuSeconds, file, title }) => `${cpuSeconds.toFixed(1).padStart(6)} s  ${file}: ${title}`,
    ),
  ];
}

if (import.meta.main) {
  const lines = readFileSync(process.argv[2]!, 'utf8').split('\n').slice(0, -1);
  console.log(timeReport(lines.map((line) => JSON.parse(line))).join('\n'));
}
