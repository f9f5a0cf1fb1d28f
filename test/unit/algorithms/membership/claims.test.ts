import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  compareClaims,
  applyClaim,
  applyClaimAboutSelf,
  isLiving,
  type MemberClaim,
  type MemberState,
} from '../../../../pkg/algorithms/membership/claims.ts';

const STATES: readonly MemberState[] = ['alive', 'suspect', 'dead', 'left'];
const CLAIMS: readonly MemberClaim[] = [0, 1, 2, 3].flatMap((incarnation) =>
  STATES.map((state) => ({ state, incarnation })),
);
const text = (claim: MemberClaim | undefined): string =>
  claim === undefined ? 'nothing' : `${claim.state}@${claim.incarnation}`;
const at = (words: string): MemberClaim | undefined =>
  CLAIMS.find((claim) => text(claim) === words);

describe('merging membership claims', () => {
  it('is commutative, associative, and idempotent', () => {
    for (const a of CLAIMS) {
      expect(joinClaims(a, a)).to.equal(a);
      for (const b of CLAIMS) {
        expect(joinClaims(a, b)).to.equal(joinClaims(b, a));
        for (const c of CLAIMS)
          expect(joinClaims(a, joinClaims(b, c))).to.equal(joinClaims(joinClaims(a, b), c));
      }
    }
  });
});

describe('applyClaim', () => {
  const table: readonly (readonly [
    known: string,
    heard: string,
    then: string,
    reaction: string,
  ])[] = [
    ['nothing', 'alive@1', 'alive@1', 'pass on'],
    ['nothing', 'dead@1', 'dead@1', 'pass on'],
    ['alive@1', 'alive@1', 'alive@1', 'nothing'],
    ['alive@1', 'suspect@1', 'suspect@1', 'pass on'],
    ['suspect@1', 'alive@1', 'suspect@1', 'nothing'],
    ['suspect@1', 'alive@2', 'alive@2', 'pass on'],
    ['alive@1', 'dead@1', 'suspect@1', 'pass on'],
    ['alive@1', 'dead@3', 'suspect@3', 'pass on'],
    ['suspect@1', 'dead@1', 'suspect@1', 'nothing'],
    ['dead@1', 'alive@1', 'dead@1', 'correct'],
    ['dead@1', 'alive@2', 'alive@2', 'pass on'],
    ['dead@1', 'dead@2', 'dead@2', 'pass on'],
    ['dead@2', 'suspect@1', 'dead@2', 'nothing'],
    ['alive@2', 'dead@1', 'alive@2', 'correct'],
    ['alive@2', 'suspect@1', 'alive@2', 'correct'],
    ['alive@1', 'left@1', 'left@1', 'pass on'],
    ['left@1', 'dead@1', 'left@1', 'nothing'],
    ['left@1', 'alive@2', 'alive@2', 'pass on'],
  ];
  for (const [known, heard, then, reaction] of table) {
    it(`returns ${then} with the reaction "${reaction}" when a node has ${known} on record and receives ${heard}`, () => {
      const after = applyClaim(at(known), at(heard)!);
      expect([text(after.known), after.reaction]).to.deep.equal([then, reaction]);
    });
  }

  it('never reverts to an older claim, and keeps the newer one unless it reports a live member as dead', () => {
    for (const known of CLAIMS) {
      for (const heard of CLAIMS) {
        const { known: then, reaction } = applyClaim(known, heard);
        expect(compareClaims(then, known)).to.be.at.least(0);
        expect(compareClaims(then, joinClaims(known, heard))).to.be.at.most(0);
        if (!(isLiving(known) && heard.state === 'dead'))
          expect(then).to.equal(joinClaims(known, heard));
        expect(reaction === 'pass on').to.equal(compareClaims(then, known) > 0);
      }
    }
  });

  it('is idempotent, and gives the same result in either order unless a claim\'s state is "dead"', () => {
    for (const known of [undefined, ...CLAIMS]) {
      for (const a of CLAIMS) {
        const once = applyClaim(known, a).known;
        expect(applyClaim(once, a).known).to.equal(once);
        for (const b of CLAIMS) {
          if (a.state === 'dead' || b.state === 'dead') continue;
          expect(applyClaim(applyClaim(known, a).known, b).known).to.equal(
            applyClaim(applyClaim(known, b).known, a).known,
          );
        }
      }
    }
  });
});

describe('applyClaimAboutSelf', () => {
  it("raises the node's incarnation number to refute a conflicting claim, unless the claim is stale", () => {
    for (const own of CLAIMS.filter(({ state }) => state === 'alive')) {
      for (const heard of CLAIMS) {
        const { known } = applyClaimAboutSelf(own, heard);
        expect(known.state).to.equal('alive');
        expect(compareClaims(known, joinClaims(own, heard))).to.be.at.least(0);
        const needed = heard.incarnation > own.incarnation || heard.state !== 'alive';
        const refuted = needed && heard.incarnation >= own.incarnation;
        expect(known.incarnation).to.equal(refuted ? heard.incarnation + 1 : own.incarnation);
      }
    }
  });

  it('ignores every claim after the node has left', () => {
    for (const heard of CLAIMS) {
      const own: MemberClaim = { state: 'left', incarnation: 1 };
      expect(applyClaimAboutSelf(own, heard)).to.deep.equal({ known: own, reaction: 'nothing' });
    }
  });
});

/** Merges two claims about the same member by keeping the one that takes precedence. */
function joinClaims<C extends MemberClaim>(a: C, b: C): C {
  return compareClaims(a, b) >= 0 ? a : b;
}
