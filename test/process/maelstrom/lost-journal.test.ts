/** Runs whose journal does not fit on the disk. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { ProcessWorkspace, readResult, type Command } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

describe('a journal that does not fit on the disk', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  /** Limits each file that the run writes to 20 or 40 kB, depending on the shell's block size. */
  const runWithSmallFiles = (...options: string[]): Command => {
    const config = join(REPO_ROOT, 'config.yaml');
    const script = 'ulimit -f 40; exec "$@"';
    const main = [
      process.execPath,
      join(REPO_ROOT, 'cmd/run.js'),
      '--config',
      config,
      '--out',
      'out',
    ];
    const sets = ['trace.level=full', 'agreement.epsilon=1e-9'].flatMap((set) => ['--set', set]);
    const run = [...main, '--engine', 'sim', '--seed', '7', ...sets, ...options];
    return bench.start('/bin/sh', ['-c', script, 'sh', ...run]);
  };

  it('is reported on stderr and in the result, and makes the run inconclusive', async () => {
    const run = runWithSmallFiles('--quiet');
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 2, signal: null });
    expectMentions(run.stderr, 'ERR_JOURNAL', 'trace.jsonl', 'EFBIG');
    const { verdict, checks } = readResult(bench.path('out'));
    expect(verdict).to.equal('unknown');
    const doubts = checks.filter((check) => check.verdict !== 'pass');
    expect(doubts.map(({ name }) => name)).to.deep.equal(['journal']);
    expectMentions(doubts[0]?.detail ?? '', 'trace.jsonl', 'EFBIG');
  });

  it('is truncated to complete lines and leaves no stray files', async () => {
    await runWithSmallFiles('--quiet').end();
    expect(readdirSync(bench.path('out')).toSorted()).to.deep.equal([
      'config.yaml',
      'logs',
      'result.json',
      'trace.jsonl',
    ]);
    const text = readFileSync(bench.path('out', 'trace.jsonl'), 'utf8');
    expect(text.endsWith('\n')).to.equal(true);
    for (const line of text.trimEnd().split('\n')) JSON.parse(line);
  });
});
