/** Opens what 1c2ea2dd (0.13.0) stored. Its reports and most logs are left out, and `/project` was its folder. */
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Result } from '../../../pkg/experiment/experiment.ts';
import { recheckStored } from '../../../pkg/lab/stored/recheck.ts';
import { StoredRun } from '../../../pkg/lab/stored/stored-run.ts';
import { expectMentions } from '../../support/facts.ts';
import { readResult } from '../../support/processes/lab-process.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const FIXTURES = join(REPO_ROOT, 'test/fixtures/stored/0.13');
const VECTORS = ['mid-extremes', 'coordinate-wise', 'trimmed-midpoint', 'safe-area'];

const textOf = (...path: string[]): string => readFileSync(join(...path), 'utf8');

const verdictsOf = ({ checks }: Pick<Result, 'checks'>) =>
  Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict]));

const decisionsOf = (result: Result) =>
  (result as Result<'agreement'>).nodes.flatMap(({ fate, decision }) =>
    fate === 'byzantine' ? [] : [decision],
  );

describe('the data that 0.13.0 stored', () => {
  const folder = temporaryFolders();

  function copied(): string {
    const copy = folder();
    cpSync(FIXTURES, copy, { recursive: true });
    for (const name of ['shard-1', 'shard-2'].flatMap((shard) => [
      `${shard}/search.json`,
      `${shard}/checkpoint.json`,
    ]))
      writeFileSync(
        join(copy, name),
        textOf(copy, name).replaceAll('/project', copy.replaceAll('\\', '/')),
      );
    return copy;
  }

  for (const name of [...VECTORS, 'worst', 'averaging', 'shared', 'deliveries'])
    it(`keeps its verdicts and decisions when the run "${name}" is rechecked, drawn, and repeated`, async () => {
      const cwd = copied();
      const run = StoredRun.open(join(cwd, name));
      const [verdicts, decisions] = [verdictsOf(run.result), decisionsOf(run.result)];
      const rechecked = recheckStored(run);
      expect(verdictsOf(rechecked)).to.include(verdicts);
      expect(decisionsOf(rechecked)).to.deep.equal(decisions);
      for (const options of [[], ['--to', 'csv']]) {
        const { code, stderr } = await call('report', [name, ...options], { cwd });
        expect(code, stderr).to.equal(0);
      }
      const { stderr } = await call('run', [`${name}/config.yaml`, '--out', 'again'], { cwd });
      const again = readResult(join(cwd, 'again'));
      expect(verdictsOf(again), stderr).to.include(verdicts);
      if (!VECTORS.includes(name)) expect(decisionsOf(again)).to.deep.equal(decisions);
    });

  it("exports a sweep, and repeats it with its folder's repeat.yaml", async () => {
    const cwd = copied();
    const { stderr } = await call('report', ['sweep', '--to', 'tex', '--y', 'rounds'], { cwd });
    expect(textOf(cwd, 'sweep/table.tex'), stderr).to.include('\\midrule');
    await call('run', ['sweep/repeat.yaml', '--out', 'again', '--jobs', '1'], { cwd });
    const roundsIn = (name: string) =>
      JSON.parse(textOf(cwd, name, 'sweep.json')).cells.map(
        // That release didn't store `max`.
        ({ rounds }: { rounds: object }) => ({ ...rounds, max: undefined }),
      );
    expect(roundsIn('again')).to.deep.equal(roundsIn('sweep'));
  });

  it("merges a search's shards", async () => {
    const cwd = copied();
    const args = [
      'w.yaml',
      '--set',
      'faults.worstCase=null',
      '--runs',
      '4',
      '--jobs',
      '1',
      '--out',
      'all',
    ];
    const { code, stderr } = await call('sim', [...args, '--merge', 'shard-1', 'shard-2'], { cwd });
    expect(code, stderr).to.equal(0);
    expect(JSON.parse(textOf(cwd, 'all/search.json')).tally.pass).to.equal(4);
  });

  it('moves a killed run out of the way, and then protects the finished one', async () => {
    const cwd = copied();
    const again = () => call('run', ['w.yaml', '--out', 'killed'], { cwd });
    cpSync(join(cwd, 'worst/trace.jsonl'), join(cwd, 'killed/mine.jsonl'));
    await call('report', ['worst', '--to', 'svg', '--out', 'killed/figures'], { cwd });
    const { code, stderr } = await again();
    expect(code, stderr).to.equal(0);
    for (const name of ['trace.jsonl', 'logs/n1.log'])
      expect(textOf(cwd, 'killed/interrupted', name)).to.equal(textOf(FIXTURES, 'killed', name));
    const names = [
      'unfinished.txt',
      'figures/1-lines.svg',
      'interrupted/figures/1-lines.svg',
      'mine.jsonl',
    ];
    expect(names.filter((name) => existsSync(join(cwd, 'killed', name)))).to.deep.equal(
      names.slice(2),
    );
    expectMentions((await again()).stderr, 'ERR_RUN_FOLDER');
  });
});
