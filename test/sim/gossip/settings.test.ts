/** Tests gossip experiments in which two settings meet. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { Random } from '../../../pkg/core/random.ts';
import { loadWithFiles } from '../../support/experiments/with-files.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { valueAt } from '../../../pkg/experiment/schema/problem.ts';

describe('a gossip experiment', () => {
  const folder = temporaryFolders();
  const load = (text: string, files = {}) =>
    loadWithFiles(folder(), `experiment: gossip\n${text}`, files);

  for (const level of ['facts', 'sums']) {
    it(`puts delays on the right links whatever the order of the rows, with trace.level ${level}`, async () => {
      const rows = ['1,2,10', '1,6,60', '2,3,20', '3,4,30', '4,5,40', '5,6,50'];
      for (let seed = 1; seed <= 5; seed++) {
        const config = load(
          `gossip: {mode: spec, fanOut: 2, topology: l.csv, messages: {count: 1, from: [n1]}}
          network: {latencyMs: 0, delayMs: {regions: l.csv}}\ntrace: {level: ${level}}`,
          { 'l.csv': ['from,to,ms', ...Random.fromSeed(seed).shuffle([...rows])].join('\n') },
        );
        expect(await run(config)).to.have.nested.property(
          'measures.rumors.lastDeliveryMs.max',
          100,
        );
      }
    });

    it(`can start a rumor at any node, with trace.level ${level}`, () => {
      const config = load(
        `nodes: {count: 5}\ngossip: {mode: push, messages: {count: 1, from: random}}\ntrace: {level: ${level}}`,
      );
      const origins = Array.from({ length: 40 }, (_, seed) =>
        valueAt(planRun(config, seed).setup.plan, ['rumors', 'publications', 0, 'node']),
      );
      expect(new Set(origins).size).to.equal(5);
    });
  }

  it('names the cycle that its final error belongs to', async () => {
    const { summary } = await run(
      load('nodes: {count: 16}\naveraging: {topology: hypercube, stop: {after: 40}}'),
    );
    expect(summary).to.include('in 40 cycles');
  });

  it("doesn't count the cycles that a paused node makes up", async () => {
    const config = load(`nodes: {count: 16}\naveraging: {stop: {after: 25}}
      faults: {schedule: [{fault: pause, nodes: 4, atMs: 300, forMs: 1500}]}`);
    expect(await run(config))
      .to.have.nested.property('measures.averaging.variance')
      .with.length(26);
  });

  it('fits the default master.runMs to forMs, but not an explicit one', () => {
    const text = 'nodes: {count: 3}\nmembership: {}\nforMs: 300000';
    expect(load(text).master.runMs).to.be.above(300_000);
    expect(() => load(`${text}\nmaster: {runMs: 1000}`)).to.throw('runMs');
  });

  const warningsFor = async (file: string) =>
    (await run(load('gossip: {mode: push, topology: g.txt}', { 'g.txt': file }))).warnings;

  it('reports a warning about a data file with its result', async () => {
    expect((await warningsFor('1 2 1\n1 3 2'))?.join()).to.include('g.txt');
    expect(await warningsFor('1 2\n2 3')).to.equal(undefined);
  });
});
