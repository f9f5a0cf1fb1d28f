/** With `stop: master`, one value always has a spread of 0, which must not count as agreement. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { hostedRun } from '../../support/master/virtual-run.ts';

const experiment = (inputs: number[], atMs: number, model = 'async-crash') => ({
  experiment: 'agreement',
  nodes: { inputs },
  agreement: { model, f: 1 },
  network: { delayMs: 20 },
  faults: { allowOverBudget: true, schedule: [{ fault: 'crash', nodes: ['n1', 'n2'], atMs }] },
});
const simulate = (given: object) => run(given as ExperimentInput, { engine: 'sim', seed: 1 });

describe('a lone survivor', () => {
  for (const [inputs, atMs] of [
    [[1, 2, 3], 0],
    [[1, 3, 3], 10],
    [[3, 1, 3], 10],
  ] as [number[], number][])
    it(`doesn't pass without a quorum, with inputs ${inputs.join(', ')}`, async () => {
      expect((await simulate(experiment(inputs, atMs))).verdict).to.equal('fail');
      expect((await hostedRun(experiment(inputs, atMs), 1)).cause).to.include('lost its quorum');
    });

  for (const lagging of ['n1', 'n2'])
    it(`doesn't pass by agreeing with a node that crashes along with ${lagging}, which lags behind`, async () => {
      const given = experiment([1, 2, 3], 200);
      const schedule = [
        { fault: 'partition', nodes: [lagging], atMs: 0, forMs: 300 },
        ...given.faults.schedule,
      ];
      const lagged = { ...given, faults: { ...given.faults, schedule } };
      expect((await simulate(lagged)).verdict).to.equal('unknown');
      expect((await hostedRun(lagged, 1)).cause).to.include('lost its quorum');
    });

  it('gets to restart before the run gives up on its quorum', async () => {
    const given = experiment([1, 2, 3], 10);
    const schedule = [
      ...given.faults.schedule,
      { fault: 'restart', nodes: ['n3'], atMs: 5, forMs: 2000 },
    ];
    const { cause, runMs } = await hostedRun(
      { ...given, faults: { ...given.faults, schedule } },
      1,
      [1000, (nodes) => (nodes.bootMs = 6000)],
    );
    expect(cause).to.include('lost its quorum');
    expect(runMs).to.be.above(8000);
  });

  it('passes if it needs no quorum', async () => {
    const alone = { experiment: 'agreement', nodes: { inputs: [1] }, agreement: { f: 0 } };
    for (const given of [alone, experiment([1, 2, 3], 0, 'sync-crash')])
      expect((await simulate(given)).verdict).to.equal('pass');
  });
});
