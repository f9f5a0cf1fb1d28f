import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { Suspicion, suspicionMs } from '../../../../pkg/algorithms/membership/suspicion.ts';

const [A, B, C, D, E] = ['a', 'b', 'c', 'd', 'e'].map(nodeId);

describe('suspicionMs', () => {
  // These are the LAN defaults of HashiCorp's memberlist: 3 expected confirmations and a timeout of 4 to 24 s.
  for (const [confirmations, seconds] of [
    [0, 24],
    [1, 14],
    [2, 8.15],
    [3, 4],
    [9, 4],
  ] as const) {
    it(`returns ${seconds} s when the confirmation count is ${confirmations} (3 expected, range 4 to 24 s)`, () => {
      const ms = suspicionMs(
        { minMs: 4000, maxMs: 24_000, expectedConfirmations: 3 },
        confirmations,
      );
      expect(ms / 1000).to.be.closeTo(seconds, 0.005);
    });
  }

  it('uses the minimum timeout when no confirmations are expected', () => {
    expect(suspicionMs({ minMs: 1, maxMs: 5, expectedConfirmations: 0 }, 0)).to.equal(1);
  });
});

describe('Suspicion', () => {
  const times = { minMs: 1000, maxMs: 5000, expectedConfirmations: 3 };

  it('counts each accuser once, and ignores further accusers once it has the expected number of confirmations', () => {
    const suspicion = new Suspicion(times, 0);
    const heard = [A!, A!, B!, C!, D!, E!].map((id) => suspicion.confirm(id));
    expect(heard).to.deep.equal([true, false, true, true, true, false]);
    expect(suspicion.accusers).to.deep.equal([A, B, C, D]);
  });

  it('moves its deadline earlier with each confirmation', () => {
    const suspicion = new Suspicion(times, 100);
    const ends = [A!, B!, C!, D!].map((id) => {
      suspicion.confirm(id);
      return Math.round(suspicion.endsAt);
    });
    // With C confirmations, the timeout is 5000 - 4000 * log(C + 1) / log(4) ms, measured from the start of the
    // suspicion at 100 ms.
    expect(ends).to.deep.equal([5100, 3100, 1930, 1100]);
  });

  it('drops to the minimum timeout once another node declares the member dead', () => {
    const suspicion = new Suspicion(times, 100);
    suspicion.confirm(A!);
    expect([suspicion.confirmDeath(), suspicion.confirmDeath()]).to.deep.equal([true, false]);
    expect(suspicion.endsAt).to.equal(1100);
    expect(suspicion.confirm(B!)).to.equal(false);
  });
});
