/**
 * `npm run compare -- [COMMIT | OLD..NEW] [FILTER...] [--ignore-wording]` runs `commands.ts` and `programs.ts` with a
 * commit and with the working tree, or with two commits. It lists every difference in their exit codes, terminal output,
 * files, and report data, and anything that takes over 1.5 times the time or memory. It also compares the verdicts of
 * the protocol examples over TCP (`verdicts.ts`). Run it on an idle machine.
 *
 * A refactoring should show no differences. A rewrite of messages should show none with `--ignore-wording`.
 */
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  cpSync,
  mkdirSync,
} from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { readReport } from '../../pkg/lab/report/report-file.ts';
import { REPO_ROOT } from '../support/repository.ts';
import { COMMANDS, type Command } from './commands.ts';
import { differences, parseOutput, TERMINAL } from './outputs.ts';
import { EXIT } from '../../pkg/cli/shell/exit-codes.ts';
import { costIncreases, runMeasured, type Cost } from './costs.ts';
import { PROGRAMS, PROJECT_FILES } from './programs.ts';
import { TCP_CASES, compareOverTcp } from './verdicts.ts';

const DIFFERENCES_SHOWN = 8;

const { values, positionals } = parseArgs({
  options: { 'ignore-wording': { type: 'boolean', default: false } },
  allowPositionals: true,
});
const [commit = 'HEAD', ...filters] = positionals;
const work = realpathSync(mkdtempSync(join(tmpdir(), 'murmuration-compare-')));
const checkouts: string[] = [];
const git = (...args: string[]): void => void execFileSync('git', args, { cwd: REPO_ROOT });

interface Observed {
  readonly outputs: object;
  readonly cost: Cost;
}

type Case = readonly [name: string, findDifferences: () => Promise<readonly string[]>];

try {
  const [base = '', next = REPO_ROOT] = commit.split('..').map(build);
  let [total, differing, lost] = [0, 0, 0];
  const onBoth = async (run: (checkout: string) => Promise<Observed>) => {
    const [before, after] = [await run(base), await run(next)];
    return [
      ...costIncreases(before.cost, after.cost),
      ...differences(before.outputs, after.outputs, '').map((line) => line.slice(1)),
    ];
  };
  const compare = async (waiting: Case[]): Promise<void> => {
    for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) {
      const [name, findDifferences] = item;
      if (!filters.every((filter) => name.includes(filter))) continue;
      const found = await findDifferences();
      if (found.some((line) => line.startsWith('LOST'))) lost += 1;
      total += 1;
      if (found.length > 0) differing += 1;
      console.log(`${found.length === 0 ? 'same     ' : 'DIFFERENT'} ${name}`);
      for (const line of found.slice(0, DIFFERENCES_SHOWN)) console.log(`    ${line}`);
      if (found.length > DIFFERENCES_SHOWN)
        console.log(`    and ${found.length - DIFFERENCES_SHOWN} more`);
    }
  };
  const commands = COMMANDS.map((command): Case => [
    command.join(' '),
    () => onBoth((checkout) => outputsOf(checkout, command)),
  ]);
  await Promise.all(Array.from({ length: availableParallelism() }, () => compare(commands)));
  // Programs run one at a time, because load can change the verdict of a TCP run.
  await compare(
    Object.entries(PROGRAMS).map(([name, steps]) => [
      `program: ${name}`,
      () => onBoth((checkout) => resultsOf(checkout, steps)),
    ]),
  );
  await compare(
    TCP_CASES.map((each) => [
      `verdicts: ${each.example} over TCP, ${each.lagMs === 0 ? 'on time' : 'with lag'}`,
      async () => compareOverTcp(each, [base, next], mkdtempSync(join(work, 'tcp-'))),
    ]),
  );
  console.log(
    `${differing} of ${total} cases differ, and ${lost} lost a verdict over TCP (${commit})`,
  );
  process.exitCode = differing === 0 && total > 0 ? 0 : 1;
} finally {
  for (const checkout of checkouts) git('worktree', 'remove', '--force', checkout);
  rmSync(work, { recursive: true, force: true });
}

/** Checks out a commit, builds it with its own libraries, and returns its folder. */
function build(revision: string): string {
  const checkout = join(work, `checkout-${checkouts.length}`);
  git('worktree', 'add', '--quiet', '--detach', checkout, revision);
  checkouts.push(checkout);
  execFileSync('npm', ['ci', '--silent', '--ignore-scripts'], { cwd: checkout, stdio: 'inherit' });
  execFileSync('npm', ['run', '--silent', 'build'], { cwd: checkout, stdio: 'inherit' });
  return checkout;
}

/** Runs a program in a new project, which uses the package and the `murmuration.py` from `checkout`. */
async function resultsOf(checkout: string, steps: readonly string[]): Promise<Observed> {
  const project = mkdtempSync(join(work, 'project-'));
  for (const folder of PROJECT_FILES) cpSync(join(REPO_ROOT, folder), project, { recursive: true });
  cpSync(join(REPO_ROOT, 'config.yaml'), join(project, 'config.yaml'));
  cpSync(join(checkout, 'examples/protocol/murmuration.py'), join(project, 'murmuration.py'));
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(checkout, join(project, 'node_modules/murmuration'));
  const outputs: Record<string, object> = {};
  let [seconds, megabytes] = [0, 0];
  for (const [i, step] of steps.entries()) {
    const { exitCode, stdout, stderr, cost } = await runMeasured(
      'sh',
      ['-c', step],
      project,
      project,
    );
    if (exitCode === EXIT.usage || exitCode === EXIT.config) throw new Error(`${step}\n${stderr}`);
    const lines = stdout.split('\n').map((line, at) => [`line ${at + 1}`, line]);
    outputs[`step ${i + 1}`] = { exitCode, ...Object.fromEntries(lines) };
    [seconds, megabytes] = [seconds + cost.seconds, Math.max(megabytes, cost.megabytes)];
  }
  return { outputs, cost: { seconds, megabytes } };
}

/** Runs a command with the code in `checkout`. Both versions read the working tree's examples. */
async function outputsOf(checkout: string, [script = '', ...args]: Command): Promise<Observed> {
  const parent = mkdtempSync(join(work, 'run-'));
  const out = join(parent, 'out');
  const { stdout, stderr, exitCode, cost } = await runMeasured(
    process.execPath,
    [join(checkout, 'cmd', script), ...args, '--out', out],
    REPO_ROOT,
    parent,
  );
  // Throw on a usage error. Otherwise, a mistyped command would fail the same way in both versions and count as a
  // match.
  if (exitCode === EXIT.usage) throw new Error(`${script} ${args.join(' ')}\n${stderr}`);
  const withoutPaths = (content: string): string =>
    checkouts
      .flatMap((folder) => [relative(REPO_ROOT, folder), folder])
      .reduce(
        (rest, folder) => rest.replaceAll(`${folder}/`, ''),
        content.replaceAll(relative(REPO_ROOT, out), 'OUT').replaceAll(out, 'OUT'),
      );
  const parse = (name: string, content: string): [string, unknown] => [
    name,
    parseOutput(name, withoutPaths(content), values['ignore-wording']),
  ];
  const files = (existsSync(out) ? readdirSync(out) : [])
    .filter((name) => statSync(join(out, name)).isFile() && name !== 'jepsen.log')
    .map((name) =>
      name === 'report.html'
        ? parse(name, withoutWallTime(JSON.stringify(readReport(join(out, name)))))
        : parse(name, readFileSync(join(out, name), 'utf8')),
    );
  rmSync(parent, { recursive: true });
  const parsed = [parse(TERMINAL, withoutWallTime(stdout + stderr)), ...files];
  return { outputs: { exitCode, ...Object.fromEntries(parsed) }, cost };
}

/** Removes the elapsed times and periodic progress lines that `sim`, `explore`, and sweeps print. */
function withoutWallTime(output: string): string {
  return output
    .replaceAll(/^[\d,]+ of [\d,]+ runs\b.*\n/gm, '')
    .replaceAll(/(?<=; |took |in )\d+(?:\.\d+)? s\b/g, 'SECONDS');
}
