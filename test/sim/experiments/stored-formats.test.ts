/**
 * What later releases stored stays readable; `stored-data.test.ts` has the first. `test/fixtures/stored` holds
 * run folders with a protocol (58672bc); with a graph, and with random faults and a user's liar (ca970631); and with
 * patches, a split, a clock jump and churn (49ee8870). Its sweep and its parts of a search have no digests of code
 * (49ee8870).
 *
 * Commit eb9459ec wrote `weights`, `timed-out`, and `rule-sweep`. In sweeps and searches, `/project` replaces the
 * original directory. `stored-counterexamples.test.ts` covers the counterexamples.
 *
 * `gossip-sweep` is the first sweep with `spreadAxes`, `truncatedRuns`, and a page with flagged points. Commit
 * 8cbef5be wrote `cost-sweep` and `averaging-sweep`, which are the last sweeps without `metricsRevision`.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Judgement } from '../../../pkg/checkers/check.ts';
import { exportTables } from '../../../pkg/lab/stored/export.ts';
import { recheckStored } from '../../../pkg/lab/stored/recheck.ts';
import { StoredRun } from '../../../pkg/lab/stored/stored-run.ts';
import { expectTold } from '../../support/facts.ts';
import { readResult } from '../../support/processes/lab-process.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { TOP } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const SEARCH_PARTS = ['protocol-search-1', 'protocol-search-2'];

const readLines = (file: string): string[] => readFileSync(file, 'utf8').trimEnd().split('\n');

const verdictsOf = ({ checks }: Pick<Judgement, 'checks'>) =>
  Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict]));

/** The results in one line of a sweep's `runs.jsonl`. */
const outcomeOf = (line: string): object => {
  const { cell, repeat, seed, verdict, rounds, sent, runMs, spreads } = JSON.parse(line);
  return { cell, repeat, seed, verdict, rounds, sent, runMs, spreads };
};

/** Runs `report --check` on a run folder. */
async function recheck(run: string) {
  const { code, stdout, stderr } = await call('report', [run, '--check', '--json']);
  expect(stderr).to.equal('');
  const judgement: Judgement = JSON.parse(stdout);
  return { code, verdict: judgement.verdict, checks: verdictsOf(judgement) };
}

describe('data stored by later releases', () => {
  const folder = temporaryFolders();

  /** A copy in which the absolute paths of sweeps and searches lead to the copy. */
  function copied(): string {
    const copy = folder();
    cpSync(join(TOP, 'test/fixtures/stored'), copy, { recursive: true });
    const parts = SEARCH_PARTS.map((part) => `${part}/search.json`);
    const sweeps = ['protocol-sweep/runs.jsonl', 'rule-sweep/runs.jsonl', 'rule-sweep/sweep.json'];
    for (const name of [...sweeps, ...parts]) {
      const file = join(copy, name);
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll('/project', copy));
    }
    return copy;
  }

  for (const name of ['protocol', 'graph', 'own-liar', 'patches', 'weights', 'timed-out']) {
    it(`is judged as before, exported and repeated: ${name}`, async () => {
      const cwd = copied();
      const stored = StoredRun.open(join(cwd, name));
      const { verdict, checks } = recheckStored(stored);
      expect(verdict).to.equal(stored.result.verdict);
      expect(checks.map((check) => check.name)).to.include.members(
        stored.result.checks.map((check) => check.name),
      );
      expect(exportTables(stored)).not.to.deep.equal([]);

      await call('run', ['--config', `${name}/config.yaml`, '--out', 'again'], { cwd });
      const again = readResult(join(cwd, 'again'));
      expect(again.verdict).to.equal(verdict);
      // The nodes of `patches` restart, and the stored count lacks what they sent before that.
      if (name === 'patches') expect(again.traffic.sent).to.be.above(stored.result.traffic.sent);
      else expect(again.traffic.sent).to.equal(stored.result.traffic.sent);
    });
  }

  it('continues a sweep, and says that its code cannot be compared', async () => {
    const cwd = copied();
    const file = join(cwd, 'protocol-sweep/runs.jsonl');
    const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
    writeFileSync(file, `${lines.slice(0, 3).join('\n')}\n`);
    const args = ['--config', 'protocol-sweep.yaml', '--out', 'protocol-sweep', '--jobs', '1'];
    const { code, stdout, stderr } = await call('run', args, { cwd });
    expect(code, stderr).to.equal(0);
    expect(stdout).to.match(/earlier version.* code/);
    const after = readFileSync(file, 'utf8').trimEnd().split('\n');
    expect(after.slice(1, 3)).to.deep.equal(lines.slice(1, 3));
    expect(after).to.have.length(lines.length);
  });

  for (const [name, verdict, code, check] of [
    ['weights', 'pass', 0, 'limit'],
    ['timed-out', 'fail', 1, 'termination'],
  ] as const) {
    it(`gets the stored verdict for every check from report --check: ${name}`, async () => {
      const run = join(copied(), name);
      const checks = verdictsOf(readResult(run));
      expect(checks).to.include({ [check]: verdict });
      expect(await recheck(run)).to.deep.equal({ code, verdict, checks });
    });
  }

  it('still fails a new run that timed out after its cause is reworded', async () => {
    const cwd = copied();
    await call('run', ['--config', 'timed-out/config.yaml', '--out', 'new'], { cwd });
    const run = join(cwd, 'new');
    const checks = verdictsOf(readResult(run));
    expect(checks).to.include({ termination: 'fail' });

    const file = join(run, 'trace.jsonl');
    const records = readLines(file).map((line) => JSON.parse(line));
    const end = records.find(({ kind }) => kind === 'end');
    expect(end.cause).to.be.a('string');
    end.cause = 'purple monkey dishwasher';
    writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
    expect(await recheck(run)).to.deep.equal({ code: 1, verdict: 'fail', checks });
  });

  for (const [source, options] of [
    ['report.html', ['--figure', '1']],
    ['sweep.json', ['--y', 'rounds']],
  ] as const) {
    it(`plots a sweep with a custom averaging rule from its ${source}`, async () => {
      const cwd = copied();
      const args = ['rule-sweep', '--to', 'svg', ...options, '--out', 'plot.svg'];
      const { code, stderr } = await call('report', args, { cwd });
      expect(code, stderr).to.equal(0);
      expectTold(readFileSync(join(cwd, 'plot.svg'), 'utf8'), 'svg', 'epsilon');
    });
  }

  for (const [source, options] of [
    ['report.html', ['--figure', '6']],
    ['sweep.json', ['--y', 'spread']],
    ['runs.jsonl', ['--y', 'spread']],
  ] as const) {
    it(`plots the coverage by round of a truncated gossip sweep from its ${source}`, async () => {
      const cwd = copied();
      if (source === 'runs.jsonl') {
        rmSync(join(cwd, 'gossip-sweep/sweep.json'));
        await call('run', ['--config', 'gossip-sweep.yaml', '--out', 'gossip-sweep'], { cwd });
      }
      const args = ['gossip-sweep', '--to', 'svg', ...options, '--out', 'plot.svg'];
      const { code, stderr } = await call('report', args, { cwd });
      expect(code, stderr).to.equal(0);
      const svg = readFileSync(join(cwd, 'plot.svg'), 'utf8');
      expect(svg).to.include('>round<').and.include('reached').and.include('truncated in 2 of 2');
    });
  }

  it('resumes a sweep with a custom averaging rule, and gets the same results', async () => {
    const cwd = copied();
    const file = join(cwd, 'rule-sweep/runs.jsonl');
    const [header = '', first = '', ...rest] = readLines(file);
    // Marks the run that we keep, so we can tell that it wasn't run again.
    const kept = JSON.stringify({ ...JSON.parse(first), runMs: 12_345 });
    writeFileSync(file, `${header}\n${kept}\n`);
    const args = ['--config', 'rule-sweep.yaml', '--out', 'rule-sweep', '--jobs', '1'];
    const { code, stderr } = await call('run', args, { cwd });
    expect(code, stderr).to.equal(0);
    expect(rest).to.have.length(3);
    expect(readLines(file).slice(1).map(outcomeOf)).to.have.deep.members(
      [kept, ...rest].map(outcomeOf),
    );
  });

  it('repeats only the runs whose cost was measured differently when it resumes a sweep', async () => {
    const cwd = copied();
    const file = join(cwd, 'cost-sweep/runs.jsonl');
    const before = readLines(file);
    const args = ['--config', 'cost-sweep.yaml', '--out', 'cost-sweep', '--set', 'sweep.repeat=3'];
    const { code, stdout, stderr } = await call('run', args, { cwd });
    expect(code, stderr).to.equal(0);
    expectTold(stdout, 'runs.jsonl.old');
    expect(readLines(`${file}.old`)).to.deep.equal(before);
    const runs = readLines(file)
      .slice(1)
      .map((line) => JSON.parse(line));
    const pushed = runs.filter(({ cell }) => cell === 0).map((run) => run.payloadsPerDelivery);
    expect(pushed).to.deep.equal(Array(3).fill((12 * 30) / 11));
    expect(readLines(file)).to.include.members(
      before.slice(1).filter((line) => JSON.parse(line).cell === 1),
    );
  });

  it("doesn't name the cheapest protocol in an older sweep, or call its cost a total", async () => {
    const cwd = copied();
    const args = ['cost-sweep', '--to', 'svg', '--y', 'payloadsPerDelivery', '--out', 'plot.svg'];
    expect((await call('report', args, { cwd })).code).to.equal(0);
    expect(readFileSync(join(cwd, 'plot.svg'), 'utf8'))
      .to.include('until the run ended')
      .and.not.include('lowest');
  });

  it("doesn't average a new metric over only the new runs of a resumed sweep", async () => {
    const args = ['--config', 'averaging-sweep.yaml', '--out', 'averaging-sweep', '--json'];
    const { stdout } = await call('run', [...args, '--set', 'sweep.repeat=3'], { cwd: copied() });
    const [cell] = JSON.parse(stdout).cells;
    expect(cell.averagingDistance.count).to.equal(3);
    expect(cell.averagingError).to.equal(null);
  });

  it('merges the parts of a search', async () => {
    const args = ['--config', 'protocol.yaml', '--runs', '4', '--merge', ...SEARCH_PARTS];
    const { code, stdout, stderr } = await call('sim', [...args, '--out', 'all'], {
      cwd: copied(),
    });
    expect(code, stderr).to.equal(0);
    expectTold(stdout, 4);
  });
});
