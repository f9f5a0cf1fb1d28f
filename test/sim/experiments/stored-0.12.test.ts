/** Opens what 1e4698ae (0.12.0) stored. Its reports and logs are left out, and `/project` was its folder. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { recheckStored } from '../../../pkg/lab/stored/recheck.ts';
import { StoredRun } from '../../../pkg/lab/stored/stored-run.ts';
import { expectMentions } from '../../support/facts.ts';
import { readResult } from '../../support/processes/lab-process.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const FIXTURES = join(REPO_ROOT, 'test/fixtures/stored/0.12');

const textOf = (...path: string[]): string => readFileSync(join(...path), 'utf8');
const stored = (name: string) => JSON.parse(textOf(FIXTURES, name));

const verdictsOf = (checks: readonly { name: string; verdict: string }[]) =>
  Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict]));

/** The seed, rounds, and final spread of each run in a sweep's journal. */
const outcomesIn = (journal: string) =>
  journal
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line) => JSON.parse(line))
    .map(({ seed, rounds, finalSpread }) => ({ seed, rounds, finalSpread }))
    .toSorted((a, b) => a.seed - b.seed);

describe('the data that 0.12.0 stored', () => {
  const folder = temporaryFolders();

  function copied(): string {
    const copy = folder();
    cpSync(FIXTURES, copy, { recursive: true });
    return copy;
  }

  for (const name of ['auth', 'reads', 'circular'])
    it(`keeps each check's verdict when the run "${name}" is rechecked and repeated`, async () => {
      const cwd = copied();
      const run = StoredRun.open(join(cwd, name));
      const verdicts = verdictsOf(run.result.checks);
      expect(verdictsOf(recheckStored(run).checks)).to.include(verdicts);
      const { stderr } = await call('run', [`${name}/config.yaml`, '--out', 'again'], { cwd });
      expect(verdictsOf(readResult(join(cwd, 'again')).checks), stderr).to.include(verdicts);
    });

  it('gives the same measures for a broadcast whose reads list every value', async () => {
    const cwd = copied();
    const { stdout } = await call('report', ['reads', '--check', '--json'], { cwd });
    const [before, after] = [stored('reads/result.json'), JSON.parse(stdout)];
    expect(after.checks[0]).to.deep.equal(before.checks[0]).and.include({ name: 'nothing-lost' });
  });

  for (const [what, name] of [
    ['a picked attack', 'attack'],
    ['a screened search', 'screened'],
  ] as const)
    it(`replays the failure of ${what}`, async () => {
      const cwd = copied();
      await call('run', [`${name}/shrunk.yaml`, '--out', 'again'], { cwd });
      const { check } = stored(`${name}/search.json`).failure;
      expect(verdictsOf(readResult(join(cwd, 'again')).checks)).to.include({ [check]: 'fail' });
    });

  it('keeps a screened search when another search reuses its folder', async () => {
    const cwd = copied();
    const args = ['count.yaml', '--runs', '2', '--jobs', '1', '--out', 'screened'];
    const { code, stderr } = await call('sim', args, { cwd });
    expect(code, stderr).to.equal(0);
    for (const name of ['screened/search.json', 'screened/shrunk.yaml'])
      expect(textOf(cwd, `${name}.old`)).to.equal(textOf(FIXTURES, name));
  });

  it("keeps a survey, and repeats its rows' verdicts", async () => {
    const cwd = copied();
    const args = ['count.yaml', '--survey', '--runs', '20', '--jobs', '1', '--out', 'survey'];
    const { stdout } = await call('sim', [...args, '--json'], { cwd });
    const [before, after] = [stored('survey/survey.json'), JSON.parse(stdout)];
    expect(after).to.include.keys(Object.keys(before));
    expect(verdictsOf(after.rows)).to.include(verdictsOf(before.rows));
    expect(verdictsOf(before.rows)).to.include({ restarts: 'fail', pauses: 'pass' });
    expect(textOf(cwd, 'survey/survey.json.old')).to.equal(textOf(FIXTURES, 'survey/survey.json'));
  });

  it('plots a sweep on a random graph', async () => {
    const cwd = copied();
    const args = ['graphs', '--to', 'svg', '--y', 'spread', '--out', 'plot.svg'];
    const { code, stderr } = await call('report', args, { cwd });
    expect(code, stderr).to.equal(0);
    expectMentions(textOf(cwd, 'plot.svg'), 'spread');
  });

  it("says that such a sweep now draws new graphs, and repeats its runs with the graph's seed", async () => {
    const args = ['graphs.yaml', '--out', 'graphs'];
    expectMentions((await call('run', args, { cwd: copied() })).stderr, 'agreement.topology.seed');
    const cwd = copied();
    await call('run', [...args, '--set', 'agreement.topology.seed=1'], { cwd });
    const before = textOf(FIXTURES, 'graphs/runs.jsonl');
    expect(textOf(cwd, 'graphs/runs.jsonl.old')).to.equal(before);
    expect(outcomesIn(textOf(cwd, 'graphs/runs.jsonl'))).to.deep.equal(outcomesIn(before));
  });
});
