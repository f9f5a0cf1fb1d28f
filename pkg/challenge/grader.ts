/** Grades a submission in its own process group, so that its bugs can't affect other submissions. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Verdict } from '../checkers/check.ts';
import { packageFile } from '../runtime/files.ts';
import { requirementOf, type Attempt, type ScenarioResult } from './judge.ts';
import { programIn } from './submission.ts';
import { killGroupAtExit, killProcessGroup } from '../runtime/watchdog.ts';
import { withTemporaryFolder } from '../lab/folder/temporary-folder.ts';

export interface Grade {
  readonly submission: string;
  /** The file that was graded, or an empty string if the submission contains no program. */
  readonly file: string;
  /** The overall result. `unknown` means that grading didn't finish, so the submission may deserve more points. */
  readonly verdict: Verdict;
  /** The number of scenarios passed (`points`) and the total number of scenarios (`of`). */
  readonly points: number;
  readonly of: number;
  /** The first scenario that didn't pass (`world`), the check that failed (`promise`), and the reason. */
  readonly world: string;
  readonly promise: string;
  readonly reason: string;
}

const HEAP_MIB = 1000;

/** Disables core dumps and, where the system supports it, limits the memory of programs in any language. */
const ULIMIT_SCRIPT = `ulimit -c 0; ulimit -d ${3 * HEAP_MIB * 1024} 2>/dev/null; exec "$@"`;

export async function gradeAttempt(
  { challenge, program, seed }: Attempt,
  limitSeconds: number,
  signal: AbortSignal,
): Promise<Grade> {
  const node = [
    process.execPath,
    `--max-old-space-size=${HEAP_MIB}`,
    packageFile('#cmd/murmuration.js'),
  ];
  const args = ['challenge', challenge.folder, resolve(program), `--seed=${seed}`, '--json'];
  const { out, err, isLate } = await withTemporaryFolder((folder) =>
    runInProcessGroup([...node, ...args], { folder, limitSeconds, signal }),
  );
  const results = out
    .split('\n')
    .slice(0, -1)
    .map((line): ScenarioResult & { readonly file?: string } => JSON.parse(line));
  const file =
    results.length > 0 ? (results[0]?.file ?? '') : await programNameIn(program, challenge);
  const worlds = Object.keys(challenge.worlds);
  const points = results.filter(({ verdict }) => verdict === 'pass').length;
  const grade = (verdict: Verdict, reason = '', check = ''): Grade => ({
    submission: program,
    file,
    verdict,
    points,
    of: worlds.length,
    world: worlds[points] ?? '',
    promise: requirementOf(check),
    reason: reason.replaceAll(/[\s\p{Cc}]+/gu, ' ').trim(),
  });
  const last = results[points];
  if (points === worlds.length) return grade('pass', 'All checks passed.');
  if (last !== undefined) return grade(last.verdict, last.reason, last.check);
  if (signal.aborted) return grade('unknown', 'Grading was interrupted.');
  // Don't count a timeout as a failure, because it's measured in wall-clock time and the machine may have been busy.
  if (isLate)
    return grade(
      'unknown',
      `Grading timed out after ${limitSeconds} s. Try again with a higher --limit.`,
    );
  if (/heap out of memory|invalid size error/.test(err))
    return grade('fail', `The program needed more than ${HEAP_MIB} MB of memory.`, 'no-errors');
  return grade(
    'unknown',
    `The submission couldn't be graded: ${err.trim().split('\n', 1).join('') || 'its process was killed'}`,
  );
}

/** Looks up the program's file name, for when grading stopped before any scenario result reported the name. */
function programNameIn(submission: string, challenge: Attempt['challenge']): Promise<string> {
  return withTemporaryFolder(
    async (scratch) => programIn(submission, challenge, scratch).file,
  ).catch(() => '');
}

/** Returns a placeholder grade for a submission that was skipped because grading was interrupted. */
export function notGraded({ challenge, program }: Attempt): Grade {
  const reason = 'Grading was interrupted before it reached this submission.';
  const of = Object.keys(challenge.worlds).length;
  return {
    submission: program,
    file: '',
    verdict: 'unknown',
    points: 0,
    of,
    world: '',
    promise: '',
    reason,
  };
}

/** @param folder The working directory. Each submission has its own, which keeps their output files apart. */
async function runInProcessGroup(
  command: readonly string[],
  {
    folder,
    limitSeconds,
    signal,
  }: { readonly folder: string; readonly limitSeconds: number; readonly signal: AbortSignal },
): Promise<{ readonly out: string; readonly err: string; readonly isLate: boolean }> {
  const child = spawn('/bin/sh', ['-c', ULIMIT_SCRIPT, 'sh', ...command], {
    detached: true,
    cwd: folder,
    env: { ...process.env, TMPDIR: folder },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  killGroupAtExit(child);
  const killGroup = (): void => killProcessGroup(child);
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    killGroup();
  }, limitSeconds * 1000);
  signal.addEventListener('abort', killGroup);
  child.once('exit', killGroup);
  try {
    const [out, err] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'exit'),
    ]);
    return { out, err, isLate };
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', killGroup);
  }
}
