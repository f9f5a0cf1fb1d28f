import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { NodeId } from '../../../../pkg/core/ids.ts';
import { RINGS, watchedBy } from '../../../../pkg/algorithms/membership/rings.ts';
import { idOf } from '../../../support/gossip/membership.ts';

/** Whom each of n nodes watches. */
function watchedAmong(n: number): ReadonlyMap<NodeId, readonly NodeId[]> {
  const ids = Array.from({ length: n }, (_, index) => idOf(index));
  return new Map(
    ids.map((self) => [self, watchedBy(self, new Set(ids.filter((id) => id !== self)))]),
  );
}

describe('rings', () => {
  for (const n of [12, 40, 100, 400]) {
    it(`have each of ${n} watched by others, by at most ten, and each watch at most ten`, () => {
      const watched = watchedAmong(n);
      for (const [id, whom] of watched) {
        expect(whom.length, id).to.be.within(1, RINGS);
        expect(new Set(whom).size, id).to.equal(whom.length);
        expect(whom, id).to.not.include(id);
        const watchers = [...watched.values()].filter((ids) => ids.includes(id));
        // Each ring names one; that two rings name the same has a probability of 1 / (n - 1).
        expect(watchers.length, id).to.be.within(4, RINGS);
      }
    });
  }

  it('lead from everybody to everybody', () => {
    for (const n of [12, 40, 100]) {
      const watched = watchedAmong(n);
      for (const id of watched.keys()) {
        const reached = new Set([id]);
        // A set hands out also what is added while one goes through it.
        for (const at of reached) for (const next of watched.get(at) ?? []) reached.add(next);
        expect(reached.size, id).to.equal(n);
      }
    }
  });

  it('have everybody watch all where there are at most ten others', () => {
    for (const n of [1, 2, 11]) {
      for (const whom of watchedAmong(n).values()) expect(whom).to.have.length(n - 1);
    }
  });

  it('close over a gap: who watched a member that is gone watches the next one instead', () => {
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
