import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  agreementPlan,
  hostedRun,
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

const later = (fault: object) => ({ ...fault, atMs: 9000 });

const runWith = (schedule: object[], agreement = {}, faults = {}) =>
  hostedRun(
    {
      experiment: 'agreement',
      nodes: { inputs: [0, 1, 2, 3, 4] },
      agreement: { f: 2, epsilon: 0.1, outsideModel: 'label', ...agreement },
      network: { delayMs: 200, roundMs: 1000 },
      faults: { schedule, ...faults },
    },
    1,
  );

describe('a run with permanently cut-off nodes @slow', () => {
  const partition = { fault: 'partition', nodes: ['n1'], atMs: 0 };
  const pause = { ...partition, fault: 'pause' };

  const hopeless: Record<string, Parameters<typeof runWith>> = {
    'a partition': [[partition]],
    'a partition that lists the majority': [[{ ...partition, nodes: ['n2', 'n3', 'n4', 'n5'] }]],
    'a one-way partition': [[{ ...partition, direction: 'in' }]],
    'a pause': [[pause]],
    'a pause and synchronous rounds': [[pause], { model: 'sync-crash' }],
    'a fixed number of rounds': [[partition], { stop: 'rounds' }],
    'a later crash of another node': [[partition, later(crash('n2'))]],
  };
  for (const [name, settings] of Object.entries(hopeless))
    it(`ends within seconds, with ${name}`, async () => {
      const { runMs, cause, result } = await runWith(...settings);
      expect(runMs).to.be.below(8000);
      expect(cause).to.include('cut off n1');
      expect(result.verdict).to.equal('unknown');
    });

  it('ends within seconds if a node has a quorum only by counting a node that has none', async () => {
    // n1 hears only from n2, and n2 hears only from n1 and n3.
    const edges = ['n3 > n1', 'n4 > n1', 'n5 > n1', 'n4 > n2', 'n5 > n2'];
    const { runMs, cause } = await runWith([{ fault: 'cut', edges, atMs: 0 }], { stop: 'rounds' });
    expect(runMs).to.be.below(8000);
    expect(cause).to.match(/cut off n1.* n2/);
  });

  const hopeful: typeof hopeless = {
    'the node still hears the others': [[{ ...partition, direction: 'out' }]],
    'the node crashes later': [[pause, later(crash('n1'))]],
    'the node crashes in a later round': [[pause, { fault: 'crash', nodes: ['n1'], atRound: 50 }]],
    'the node reaches its crash point': [
      [partition],
      {},
      { plan: [{ node: 'n1', afterSends: 80 }] },
    ],
    'a restart ends the pause': [[pause, later({ fault: 'restart', nodes: ['n1'], forMs: 100 })]],
    'the minority crashes later': [
      [{ ...partition, nodes: ['n1', 'n2', 'n3'] }, later(crash('n4', 'n5'))],
    ],
  };
  for (const [name, settings] of Object.entries(hopeful))
    it(`passes if ${name}`, async () => {
      expect((await runWith(...settings)).result.verdict).to.equal('pass');
    });
});
