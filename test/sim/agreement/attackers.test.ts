/** Tests attackers from a file. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { loadWithFiles } from '../../support/experiments/with-files.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const INPUTS = [10, 25, 40, 55, 70, 85, 50];

const threeNodes = (symmetric: boolean) =>
  `experiment: agreement\nnodes: {count: 3}\nagreement: {model: sync-graph, f: 1, topology: complete}
      faults: {liars: {nodes: 1, strategy: {file: ./a.mjs, symmetric: ${symmetric}}}}`;

describe('a custom attacker', () => {
  const folder = temporaryFolders();
  const experiment = (source: string, more = '', offsets = [1, 2, 3, 4, 5]) =>
    loadWithFiles(
      folder(),
      `experiment: agreement
      nodes: {inputs: [${INPUTS.join()}]}
      agreement: {model: sync-graph, f: 1, topology: {kind: chord, offsets: [${offsets.join()}]}, stop: {after: 30}}
      faults: {liars: {nodes: [n7], strategy: {file: ./attack.mjs${more}}}}`,
      { 'attack.mjs': `let calls = 0;\nexport default ${source};` },
    );
  const valuesOf = async (source: string, more = '', options = {}) => {
    const result = await run(experiment(source, more), options);
    if (result.experiment !== 'agreement') expect.fail(result.summary);
    return result.rounds.map(({ values }) => Object.values(values).map(Number));
  };

  it('gives the values that W-MSR gives by hand, in every round', async () => {
    const rounds = await valuesOf(
      '({ round, to, heard, settings }) => heard[0] + settings.size * Math.cos(round + Number(to[1]))',
      ', settings: {size: 20}',
    );
    expect(rounds).to.have.length(31);
    for (const [round, values] of rounds.slice(0, -1).entries()) {
      for (const [i, own] of values.entries()) {
        const lie = Math.min(...values.slice(1)) + 20 * Math.cos(round + i + 1);
        const kept = [0, 1, 2, 3, 4, 5]
          .map((back) => values[(i + 7 - back) % 7] ?? lie)
          .toSorted((a, b) => a - b);
        if (kept[0]! < own) kept.shift();
        if (kept.at(-1)! > own) kept.pop();
        expect(rounds[round + 1]![i]).to.be.closeTo(
          kept.reduce((a, b) => a + b) / kept.length,
          1e-9,
        );
      }
    }
  });

  it('is called once per round without a receiver if it is symmetric', async () => {
    expect(await valuesOf('({ to }) => to ?? 45 + calls++', ', symmetric: true')).to.deep.equal(
      await valuesOf('({ round }) => 45 + round'),
    );
  });

  it('gets the weaker graph condition only if it is symmetric', () => {
    const files = { 'a.mjs': 'export default () => 1;' };
    expect(() => loadWithFiles(folder(), threeNodes(true), files)).not.to.throw();
    expect(() => loadWithFiles(folder(), threeNodes(false), files)).to.throw();
  });

  it('stays silent if it returns null', async () => {
    const silent = { set: { 'faults.liars.strategy': 'silent' } };
    expect(await valuesOf('() => null')).to.deep.equal(await valuesOf('() => 1', '', silent));
  });

  it('draws the same numbers from a seed in both engines', async () => {
    const source = '() => 100 * Math.random()';
    const simulated = await valuesOf(source);
    const tcp = { engine: 'tcp', set: { 'network.roundMs': 20_000 } };
    expect(await valuesOf(source, '', tcp)).to.deep.equal(simulated);
    expect(await valuesOf(source, '', { seed: 2 })).not.to.deep.equal(simulated);
  });

  for (const [source, line] of [
    ['() => {}', 2],
    ['({ round }) => {\n if (round > 2) missing();\n return 1; }', 3],
  ] as const) {
    it(`fails the run with line ${line} if it has a mistake there`, async () => {
      const { verdict, checks } = await run(experiment(source));
      expect(verdict).to.equal('fail');
      expect(checks.map(({ detail }) => detail).join()).to.include(`attack.mjs:${line}`);
    });
  }
});
