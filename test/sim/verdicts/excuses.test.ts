/** Checks tolerate (excuse) a failure only if an injected fault could have caused it. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

async function membership(settings: object, schedule: readonly object[], seed: number) {
  const experiment = {
    experiment: 'gossip',
    nodes: { count: 10 },
    membership: settings,
    faults: { schedule },
  };
  const result = await run(experiment as ExperimentInput<'gossip'>, { engine: 'sim', seed });
  const { verdict, detail } = result.checks.find(({ name }) => name === 'stability')!;
  return { verdict, detail, ...result.measures.membership! };
}

describe('the membership stability check', () => {
  const HASTY = { suspicionMs: 100, probeMs: 100, timeoutMs: 40 };
  const OVERLOAD = { fault: 'burn', nodes: ['n8'], atMs: 1000, forMs: 12_000 };

  for (const fault of [
    { fault: 'partition' },
    { fault: 'partition', direction: 'out' },
    { fault: 'loss', share: 1 },
  ]) {
    it(`fails on a false removal even if an unrelated node can't send: ${JSON.stringify(fault)}`, async () => {
      const unrelated = { ...fault, nodes: ['n2'], atMs: 500, forMs: 14_000 };
      const { verdict, falseRemovals } = await membership(HASTY, [OVERLOAD, unrelated], 7);
      expect(verdict).to.equal('fail');
      expect(falseRemovals).to.be.above(0);
    });
  }

  const CUT_OFF = [1, 3, 4, 5, 6, 7, 8, 9, 10].map((i) => `n2 <> n${i}`);
  for (const [name, ...unrelated] of [
    ["cuts to all of an unrelated node's links", { fault: 'cut', edges: CUT_OFF }],
    [
      'a cut link to a crashed node',
      { fault: 'crash', nodes: ['n2'] },
      { fault: 'cut', edges: ['n2 <> n8'] },
    ],
    [
      'a partition around an unrelated, paused node',
      { fault: 'pause', nodes: ['n2'] },
      { fault: 'partition', nodes: ['n2'], direction: 'in' },
    ],
  ] as const) {
    it(`fails on a false removal despite ${name}`, async () => {
      const schedule = [OVERLOAD, ...unrelated.map((fault) => ({ ...fault, atMs: 0 }))];
      expect((await membership(HASTY, schedule, 8)).verdict).to.equal('fail');
    });
  }

  it("tolerates false suspicions spread by a node that can't receive, but still counts them", async () => {
    const deaf = { fault: 'partition', nodes: ['n2'], direction: 'in', atMs: 500, forMs: 20_000 };
    const { verdict, falseSuspicions } = await membership({}, [deaf], 7);
    expect(verdict).to.equal('pass');
    expect(falseSuspicions).to.be.above(0);
  });

  it('tolerates stale accusations that the two sides of a partition exchange after it heals', async () => {
    const split = { fault: 'partition', nodes: ['n1', 'n2', 'n3', 'n4'], atMs: 500, forMs: 9000 };
    for (let seed = 1; seed <= 5; seed++)
      expect((await membership({}, [split], seed)).verdict, `seed ${seed}`).to.equal('pass');
  });
});

describe('a fault that never heals', () => {
  const experimentWith = inlineProtocols();
  const STUCK =
    "export default { start: (node) => node.broadcast('hi'), message(node, body) { if (body === 'go') node.decide(); } };";

  for (const [fault, expected] of [
    [{ fault: 'duplicate', share: 1 }, 'fail'],
    [{ fault: 'delay', ms: 50 }, 'fail'],
    [{ fault: 'reorder', share: 1 }, 'fail'],
    [{ fault: 'partition' }, 'unknown'],
  ] as const) {
    it(`gives a deadlocked run the verdict "${expected}": ${fault.fault}`, async () => {
      const faults = { schedule: [{ ...fault, nodes: ['n1'], atMs: 0 }] };
      expect((await run(experimentWith(STUCK, { faults }))).verdict).to.equal(expected);
    });
  }
});
