/**
 * Runs the slow tests that are most likely to notice what has changed since a commit, for `npm run check:since`. Almost
 * every test imports almost all of `pkg`, so a dependency graph would select everything, and we map folders instead.
 */
import { availableParallelism } from 'node:os';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { parse } from 'node:path';
import { createRequire } from 'node:module';

/** The tests for each path, relative to `test`. The longest matching path counts. Each row takes a few minutes at most. */
export const TESTS_BY_PATH: Readonly<Record<string, readonly string[]>> = {
  'README.md': ['process/docs'],
  cmd: ['process/machines', 'process/package'],
  docs: ['process/docs'],
  examples: [
    'sim/experiments/examples*',
    'sim/protocols/@(examples|planted-bugs)*',
    'process/docs',
  ],
  'pkg/algorithms': ['paper', 'sim/gossip'],
  'pkg/algorithms/agreement': ['paper', 'sim/agreement'],
  'pkg/algorithms/membership': ['sim/membership', 'sim/services'],
  'pkg/algorithms/vectors': ['sim/agreement/vector*'],
  'pkg/challenge': ['sim/challenges', 'process/commands/challenge*'],
  'pkg/checkers': ['sim/verdicts', 'process/faults/@(lag|resimulation|verdicts).*'],
  'pkg/cli': ['process/commands'],
  'pkg/config': ['sim/experiments'],
  'pkg/core': ['sim/experiments'],
  'pkg/experiment': ['sim/experiments', 'sim/search/@(aimed-faults|fault-settings|waves)*'],
  'pkg/faults': ['sim/verdicts', 'sim/search/probes*', 'process/faults/engine-table*'],
  'pkg/host': ['sim/protocols', 'process/faults/@(engine-table|holds|mid-step)*'],
  'pkg/index.ts': ['process/package'],
  'pkg/kinds': ['sim/experiments'],
  'pkg/kinds/agreement': ['sim/agreement'],
  'pkg/kinds/clocks': ['sim/agreement/clock*'],
  'pkg/kinds/gossip': ['sim/gossip', 'sim/membership'],
  'pkg/kinds/protocol': ['sim/protocols', 'sim/verdicts'],
  'pkg/kinds/protocol/explore': ['sim/search/explore*'],
  'pkg/kinds/vectors': ['sim/agreement/vector*'],
  'pkg/lab': ['sim/experiments', 'process/experiments'],
  'pkg/lab/during': ['process/during'],
  'pkg/lab/master': ['process/faults/!(lag*|program-exit*|restart*)'],
  'pkg/lab/node': ['process/faults/@(lag|restart|engine-table|node-errors)*'],
  'pkg/lab/pilot': ['sim/search/!(explore*)'],
  'pkg/lab/play': ['browser/play*', 'process/commands/play*'],
  'pkg/lab/resimulate': ['process/faults/@(lag|resimulation)*'],
  'pkg/lab/search': ['sim/search/!(explore*)'],
  'pkg/lab/sim': ['sim/verdicts', 'sim/protocols'],
  'pkg/maelstrom': ['process/maelstrom', 'browser/glomers*'],
  'pkg/net': ['process/services', 'process/experiments'],
  'pkg/report': ['sim/pages', 'browser'],
  'pkg/runtime': ['process/services', 'process/machines'],
  'pkg/services': ['sim/services', 'process/services'],
  'pkg/sim': ['sim/search/explore*', 'sim/experiments/@(determinism|examples)*'],
  'pkg/syntax': ['sim/verdicts'],
  'pkg/trace': ['sim/experiments', 'process/package/stored-data*'],
  'pkg/user-code': ['sim/protocols', 'process/user-code', 'process/faults/program-exit.test.ts'],
  'pkg/web': ['browser'],
  'pkg/wire': ['process/services'],
};

function testsIn(pattern: string): string[] {
  const files = globSync([`test/${pattern}`, `test/${pattern}/**/*.test.ts`]);
  return files.filter((file) => file.endsWith('.test.ts'));
}

/** Returns the tests that name a helper or a fixture. Some helpers are everywhere, so it returns only the first few. */
function usersOf(path: string): readonly string[] {
  const name = path.startsWith('test/fixtures/') ? parse(path).name : `/${parse(path).base}`;
  const users = testsIn('!(hosts)').filter((file) => readFileSync(file, 'utf8').includes(name));
  return users
    .toSorted()
    .slice(0, USERS_MAX)
    .map((file) => file.slice(5));
}

const USERS_MAX = 10;

/** A changed test runs itself, and a changed source file also runs its folder's unit tests, for their `@slow` cases. */
export function testsFor(changed: readonly string[]): readonly string[] {
  const patterns = changed.flatMap((path) => {
    if (path.startsWith('test/hosts/')) return [];
    if (path.startsWith('test/')) return path.endsWith('.test.ts') ? path.slice(5) : usersOf(path);
    const row = Object.keys(TESTS_BY_PATH).findLast((key) => `${path}/`.startsWith(`${key}/`));
    const unit = path.startsWith('pkg/') ? [path.replace(/^pkg(.*)\/.*/, 'unit$1/*')] : [];
    return [...unit, ...(TESTS_BY_PATH[row ?? ''] ?? [])];
  });
  return [...new Set([...new Set(patterns)].flatMap(testsIn))].toSorted();
}

function git(...args: string[]): string[] {
  const { status, stdout } = spawnSync('git', args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0) process.exit(status ?? 1);
  return stdout.split('\0').slice(0, -1);
}

const require = createRequire(import.meta.url);

function passes(files: readonly string[], ...options: readonly string[]): boolean {
  const args = [
    require.resolve('mocha/bin/mocha.js'),
    '--config',
    'test/mocha/base.cjs',
    '-R',
    'dot',
    ...options,
    ...files,
  ];
  return files.length === 0 || spawnSync(process.execPath, args, { stdio: 'inherit' }).status === 0;
}

if (import.meta.main) {
  const commit = process.argv[2] ?? 'HEAD';
  const files = testsFor([
    ...git('diff', '-z', '--name-only', '--no-renames', commit, '--'),
    ...git('ls-files', '-z', '--others', '--exclude-standard'),
  ]);
  console.log(`Test files for the changes since ${commit}: ${files.length}`);
  const serial = new Set(globSync(require('./serial.cjs').spec));
  const results = [
    passes(
      files.filter((file) => !serial.has(file)),
      ...(availableParallelism() > 1 ? ['--parallel'] : []),
    ),
    passes(files.filter((file) => serial.has(file))),
  ];
  process.exitCode = Number(results.includes(false));
}
