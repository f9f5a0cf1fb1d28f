import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  agreementPlan,
  virtualRun,
  type Intervention,
} from '../../../support/master/virtual-run.ts';

const crash = (...nodes: string[]) => ({ fault: 'crash', nodes, atMs: 0 });
const THREE = crash('n1', 'n2', 'n3');
const RUN_MS = 10_000;

async function runMsWith(schedule: object[], model = 'async-crash', ...more: Intervention[]) {
  const plan = agreementPlan(2, {
    agreement: { f: 2, model, stop: 'rounds', outsideModel: 'label' },
    network: { roundMs: 10 },
    faults: { allowOverBudget: true, schedule },
    master: { runMs: RUN_MS },
  });
  return (await virtualRun(plan, [0, (nodes) => (nodes.isStuck = true)], ...more)).runMs;
}

describe('a run whose nodes are stuck', () => {
  it('ends within seconds if crashes or permanent pauses took its quorum', async () => {
    expect(await runMsWith([THREE])).to.be.below(3000);
    expect(
      await runMsWith([crash('n1', 'n2'), { fault: 'pause', nodes: ['n3'], atMs: 0 }]),
    ).to.be.below(3000);
  });

  it('keeps waiting if it has a quorum, or needs none', async () => {
    expect(await runMsWith([crash('n1', 'n2')])).to.equal(RUN_MS);
    expect(await runMsWith([THREE], 'sync-crash')).to.equal(RUN_MS);
  });

  it('waits for the messages in flight', async () => {
    const runMs = await runMsWith(
      [THREE],
      'async-crash',
      [0, (nodes) => (nodes.inFlight = 1)],
      [5000, (nodes) => (nodes.inFlight = 0)],
    );
    expect(runMs).to.be.within(5000, 8000);
  });

  for (const fault of ['pause', 'restart', 'partition'])
    it(`waits for a ${fault} to end`, async () => {
      expect(await runMsWith([THREE, { fault, nodes: ['n4'], atMs: 0, forMs: 5000 }])).to.be.within(
        5000,
        8000,
      );
    });
});
