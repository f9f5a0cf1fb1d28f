/** Tests the command-line side of `explore`: output files, the replay command, and Ctrl-C. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { long } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { readPage } from '../../support/pages/pages.ts';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const example = (name: string): string =>
  join(REPO_ROOT, 'examples/model-checking', `${name}.yaml`);

describe('the explore command', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => void (bench = new ProcessWorkspace()));
  afterEach(() => bench.clear());

  const start = (...args: string[]) =>
    bench.start(process.execPath, [join(REPO_ROOT, 'cmd/murmuration.js'), 'explore', ...args]);

  it('prints a replay command that works even if counterexample.txt has a BOM and CRLF line endings', async () => {
    const args = ['--config', example('two-phase'), '--set', 'protocol.settings.bug=impatient'];
    const first = start(...args, '--json', '--out', 'found');
    expect((await first.end()).code).to.equal(1);
    const { replay, violation, covered, leftOut } = JSON.parse(first.stdout);
    expect([covered.nodes, leftOut]).to.deep.equal([4, []]);
    const file = bench.path('found/counterexample.txt');
    writeFileSync(file, `\uFEFF${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`);
    const again = bench.start('/bin/sh', ['-c', replay]);
    expect((await again.end()).code).to.equal(1);
    for (const event of violation.path) expect(again.stdout).to.include(event);
  });

  it('prints only the verdict with --quiet, and notes that --engine tcp has no effect', async () => {
    const args = [example('two-phase'), '--set', 'protocol.settings.bug=impatient'];
    const command = start(...args, '--quiet', '--engine', 'tcp', '--out', 'found');
    expect((await command.end()).code).to.equal(1);
    expect(command.stdout).to.match(/^FAIL .*\n$/);
    expect(command.stderr).to.match(/^.*--engine tcp.*\n$/);
    expect(readFileSync(bench.path('found/counterexample.txt'), 'utf8')).not.to.equal('');
    // The same search must write the same page, so the page can't say how long the search took.
    expect(readPage(bench.path('found')).about.join('\n'))
      .to.include('states')
      .and.not.match(/\d s\b/);
  });

  long('shows its progress, and reports an inconclusive result after Ctrl-C', async () => {
    const command = start(
      '--config',
      example('paxos'),
      '--set',
      'nodes.count=9',
      '--states',
      '20000000',
    );
    await command.said(/states/);
    command.kill('SIGINT');
    expect((await command.end()).code).to.equal(2);
    expectMentions(command.stdout, 'UNKNOWN', 'interrupted');
  });
});
