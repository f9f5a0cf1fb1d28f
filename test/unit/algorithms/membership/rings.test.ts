import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { NodeId } from '../../../../pkg/core/ids.ts';
import { RINGS, watchedBy } from '../../../../pkg/algorithms/membership/rings.ts';
import { idOf } from '../../../support/gossip/membership.ts';

/** Maps each of n nodes to the nodes that it monitors. */
function watchedAmong(n: number): ReadonlyMap<NodeId, readonly NodeId[]> {
  const ids = Array.from({ length: n }, (_, index) => idOf(index));
  return new Map(
    ids.map((self) => [self, watchedBy(self, new Set(ids.filter((id) => id !== self)))]),
  );
}

describe('watchedBy', () => {
  for (const n of [12, 40, 100, 400]) {
    it(`has every node monitored by 4 to 10 peers, and monitoring at most 10, in a cluster of ${n}`, () => {
      const watched = watchedAmong(n);
      for (const [id, whom] of watched) {
        expect(whom.length, id).to.be.within(1, RINGS);
        expect(new Set(whom).size, id).to.equal(whom.length);
        expect(whom, id).to.not.include(id);
        const watchers = [...watched.values()].filter((ids) => ids.includes(id));
        // Each of the 10 rings assigns one monitor, but a node can end up with fewer than 10 because any two rings pick
        // the same monitor with probability 1 / (n - 1).
        expect(watchers.length, id).to.be.within(4, RINGS);
      }
    });
  }

  it('forms a strongly connected monitoring graph', () => {
    for (const n of [12, 40, 100]) {
      const watched = watchedAmong(n);
      for (const id of watched.keys()) {
        const reached = new Set([id]);
        // This is a breadth-first search, because iterating over a Set also visits the items added during the loop.
        for (const at of reached) for (const next of watched.get(at) ?? []) reached.add(next);
        expect(reached.size, id).to.equal(n);
      }
    }
  });

  it('makes a node monitor every peer when there are at most 10 peers', () => {
    for (const n of [1, 2, 11]) {
      for (const whom of watchedAmong(n).values()) expect(whom).to.have.length(n - 1);
    }
  });

  it("changes a node's monitoring targets only when one of those targets leaves", () => {
    const ids = Array.from({ length: 30 }, (_, index) => idOf(index));
    for (const gone of ids) {
      const others = ids.filter((id) => id !== gone);
      for (const self of others) {
        const before = watchedBy(self, new Set(ids.filter((id) => id !== self)));
        const after = watchedBy(self, new Set(others.filter((id) => id !== self)));
        expect(after).to.include.members(before.filter((id) => id !== gone));
        if (!before.includes(gone)) expect(new Set(after)).to.deep.equal(new Set(before));
      }
    }
  });
});
