/** A node that's cut off from everyone looks like a paused one. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { configOf } from '../../../pkg/config/load.ts';

async function detectionWith(fault: object, membership = {}, more = {}) {
  const faults = { schedule: [{ atMs: 1000, ...fault }] };
  const fields = {
    experiment: 'gossip',
    engine: 'sim',
    seed: 1,
    nodes: { count: 8 },
    forMs: 15_000,
  };
  const result = await run(configOf({ ...fields, membership, faults, ...more }, { folder: '.' }));
  return { result, check: result.checks.find(({ name }) => name === 'detection') };
}

describe('the detection check', () => {
  const nodes = ['n3'];
  const edges = [1, 2, 4, 5, 6, 7, 8].map((i) => `n3 <> n${i}`);

  for (const fault of [
    { fault: 'pause', nodes },
    { fault: 'partition', nodes },
    { fault: 'loss', share: 1, nodes },
    { fault: 'cut', edges },
  ]) {
    it(`measures and limits the time to detect a node that a ${fault.fault} silences`, async () => {
      const { result, check } = await detectionWith(fault);
      expect(check).to.include({ verdict: 'pass' }).and.not.have.property('skipped');
      expect(result)
        .to.have.nested.property('measures.membership.detectionMs.n3.max')
        .within(1000, 3000);
      for (const suspicionMs of [2950, 20_000])
        expect((await detectionWith(fault, { suspicionMs, detectMs: 3000 })).check).to.include({
          verdict: 'fail',
        });
    });
  }

  for (const [what, fault] of Object.entries({
    'a short partition': { fault: 'partition', nodes, forMs: 2900 },
    'a partition that heals just before the end': {
      fault: 'partition',
      nodes,
      atMs: 14_000,
      forMs: 900,
    },
    'a partition of two nodes': { fault: 'partition', nodes: ['n3', 'n4'] },
    'one cut link': { fault: 'cut', edges: edges.slice(0, 1) },
  })) {
    it(`is skipped for ${what}`, async () => {
      expect((await detectionWith(fault, { suspicionMs: 20_000 })).check).to.include({
        skipped: true,
      });
    });
  }

  it("doesn't let loss excuse a suspicion that outlasts the limit", async () => {
    const membership = { suspicionMs: 4000, detectMs: 3000, hideDeaths: true };
    const { check } = await detectionWith({ fault: 'crash', nodes }, membership, {
      network: { loss: 0.1 },
    });
    expect(check).to.include({ verdict: 'fail' });
  });
});
