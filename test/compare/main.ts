/**
 * `npm run compare -- [COMMIT] [FILTER...] [--ignore-wording]` runs the commands in `commands.ts` with the working tree
 * and with another commit. It lists every difference in their exit codes, terminal output, files, and report data.
 *
 * A refactoring should show no differences. A rewrite of messages should show none with `--ignore-wording`.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { readReport } from '../../pkg/lab/report-file.ts';
import { REPO_ROOT } from '../support/repository.ts';
import { COMMANDS, type Command } from './commands.ts';
import { differences, parseOutput, TERMINAL } from './outputs.ts';
import { EXIT } from '../../pkg/cli/exit-codes.ts';

const DIFFERENCES_SHOWN = 8;

const { values, positionals } = parseArgs({
  options: { 'ignore-wording': { type: 'boolean', default: false } },
  allowPositionals: true,
});
const [commit = 'HEAD', ...filters] = positionals;
const work = realpathSync(mkdtempSync(join(tmpdir(), 'murmuration-compare-')));
const base = join(work, 'base');
const git = (...args: string[]): void => void execFileSync('git', args, { cwd: REPO_ROOT });

git('worktree', 'add', '--quiet', '--detach', base, commit);
try {
  symlinkSync(join(REPO_ROOT, 'node_modules'), join(base, 'node_modules'));
  execFileSync(process.execPath, ['cmd/build.js'], { cwd: base, stdio: 'inherit' });

  const waiting = COMMANDS.filter((command) =>
    filters.every((filter) => command.join(' ').includes(filter)),
  );
  const total = waiting.length;
  let differing = 0;
  const worker = async (): Promise<void> => {
    for (let command = waiting.shift(); command !== undefined; command = waiting.shift()) {
      const [before, after] = [await outputsOf(base, command), await outputsOf(REPO_ROOT, command)];
      const found = differences(before, after, '');
      if (found.length > 0) differing += 1;
      console.log(
        `${found.length === 0 ? 'same     ' : 'DIFFERENT'} exit ${after.exitCode}: ${command.join(' ')}`,
      );
      for (const line of found.slice(0, DIFFERENCES_SHOWN)) console.log(`    ${line.slice(1)}`);
      if (found.length > DIFFERENCES_SHOWN)
        console.log(`    and ${found.length - DIFFERENCES_SHOWN} more`);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, worker));
  console.log(`${differing} of ${total} commands differ from ${commit}`);
  process.exitCode = differing === 0 && total > 0 ? 0 : 1;
} finally {
  git('worktree', 'remove', '--force', base);
  rmSync(work, { recursive: true, force: true });
}

/** Runs a command with the code in `checkout`. Both versions read the working tree's examples. */
async function outputsOf(
  checkout: string,
  [script = '', ...args]: Command,
): Promise<{ exitCode: number }> {
  const parent = mkdtempSync(join(work, 'run-'));
  const out = join(parent, 'out');
  const child = spawn(process.execPath, [join(checkout, 'cmd', script), ...args, '--out', out], {
    cwd: REPO_ROOT,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr, [exitCode]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit'),
  ]);
  // Throw on a usage error. Otherwise, a mistyped command would fail the same way in both versions and count as a
  // match.
  if (exitCode === EXIT.usage) throw new Error(`${script} ${args.join(' ')}\n${stderr}`);
  const withoutPaths = (content: string): string =>
    content
      .replaceAll(relative(REPO_ROOT, out), 'OUT')
      .replaceAll(out, 'OUT')
      .replaceAll(`${relative(REPO_ROOT, base)}/`, '')
      .replaceAll(`${base}/`, '');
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
  return {
    exitCode,
    ...Object.fromEntries([parse(TERMINAL, withoutWallTime(stdout + stderr)), ...files]),
  };
}

/** Removes the elapsed times and periodic progress lines that `sim`, `explore`, and sweeps print. */
function withoutWallTime(output: string): string {
  return output
    .replaceAll(/^[\d,]+ of [\d,]+ runs\b.*\n/gm, '')
    .replaceAll(/(?<=; |took |in )\d+(?:\.\d+)? s\b/g, 'SECONDS');
}
