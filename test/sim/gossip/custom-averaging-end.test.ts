/** A custom averaging protocol is judged on where its estimates end up. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search } from '../../../pkg/lab/index.ts';
import { checkVerdictText } from '../../support/experiments/own-protocol.ts';
import { quickOrLong } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const fileOf = (name: string) => join(REPO_ROOT, `test/fixtures/averaging/${name}.yaml`);
const RELIABLE = { 'averaging.protocol.reliable': true };

const resultOf = (name: string, set = {}) => run(fileOf(name), { engine: 'sim', seed: 1, set });

describe('a custom averaging protocol', () => {
  for (const name of ['surplus', 'outage'])
    it(`gets to the mean after its estimates agreed on something else: ${name}`, async () => {
      for (const set of [{}, RELIABLE])
        expect((await resultOf(name, set)).verdict).to.equal('pass');
    });

  it('is inconclusive if its cycles end while it approaches the mean', async () => {
    const result = await resultOf('surplus', { 'averaging.cycles': 100, ...RELIABLE });
    expect(checkVerdictText(result, 'mass')).to.match(/^unknown.*Raise averaging.cycles/);
  });

  for (const [name, text] of [
    ['increments', 'converged to'],
    ['deadlock', 'stopped changing'],
  ] as const)
    it(`is refuted and shrunk only if it claims to be reliable: ${name}`, async () => {
      expect((await resultOf(name)).verdict).to.equal('unknown');
      const { failure } = await search(fileOf(name), { seed: 1, runs: 5, jobs: 1, set: RELIABLE });
      expect(failure?.text).to.include(text);
      expect(failure?.experiment.nodes).to.have.property('count').below(5);
    });

  it('fails its claim if it diverges', async () => {
    expect(checkVerdictText(await resultOf('diverging', RELIABLE), 'mass')).to.match(
      /^fail.*diverged/,
    );
  });

  it("doesn't pass its claim if a run of fixed length ends before it converges", async () => {
    const set = { 'averaging.stop.after': 20 };
    expect((await resultOf('deadlock', set)).verdict).to.equal('pass');
    expect((await resultOf('deadlock', { ...set, ...RELIABLE })).verdict).to.equal('unknown');
  });

  for (const [name, more] of Object.entries({
    'equal inputs': { nodes: { inputs: Array<number>(7).fill(0.1) } },
    'a join': { nodes: { count: 8 }, faults: { random: { joins: 1 } } },
  }))
    it(`passes its claim with ${name}`, async () => {
      const protocol = { file: join(REPO_ROOT, 'examples/papers/push-flow.mjs'), reliable: true };
      const experiment = { experiment: 'gossip', averaging: { protocol }, ...more } as const;
      expect((await run(experiment, { engine: 'sim', seed: 2 })).verdict).to.equal('pass');
    });

  it('is told to make the claim, instead of running longer, if it has stalled', async () => {
    const result = await resultOf('deadlock', { 'averaging.cycles': 400 });
    expect(checkVerdictText(result, 'average')).to.include('reliable').and.not.include('Raise');
  });

  it("isn't blamed for a node that crashes for good", async () => {
    const set = { ...RELIABLE, 'faults.schedule': [{ fault: 'crash', nodes: ['n1'], atMs: 150 }] };
    expect((await resultOf('increments', set)).verdict).to.equal('unknown');
  });

  for (const faults of [
    { network: { loss: 0.2 } },
    { network: { delayMs: { min: 1, max: 60 } } },
    { faults: { random: { restarts: 2, partitions: 2 } } },
  ])
    it(`keeps its claim if it's Push-Flow, with ${JSON.stringify(faults)}`, async () => {
      const protocol = { file: join(REPO_ROOT, 'examples/papers/push-flow.mjs'), reliable: true };
      const experiment = {
        experiment: 'gossip',
        nodes: { count: 8 },
        averaging: { protocol },
        ...faults,
      } as const;
      expect(
        (await search(experiment, { seed: 1, runs: quickOrLong(10, 60), jobs: 1 })).verdict,
      ).to.equal('pass');
    });
});
