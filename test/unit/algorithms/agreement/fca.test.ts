import { expect } from 'chai';
import { describe, it } from 'mocha';
import { rational } from '../../../../pkg/algorithms/agreement/arithmetic.ts';
import {
  meanOfAcceptable,
  fcaSpreadBound,
  fcaInputMargin,
  fcaRoundMargin,
} from '../../../../pkg/algorithms/agreement/fca.ts';
import { ONE, ZERO, compare, fraction, max, sub, toText } from '../../../../pkg/core/rational.ts';
import type { Rational } from '../../../../pkg/core/rational.ts';
import { idsOf } from '../../../support/agreement/plans.ts';

const thirds = (count: number): Rational => fraction(BigInt(count), 3n);

/** Returns the next value of a node that received these values, using a spread bound of 1. */
function next(values: readonly Rational[], t: number): Rational {
  const near = values.length - t;
  return meanOfAcceptable(rational, values[0] ?? ZERO, values, { near, bound: ONE });
}

/** A grid from -2 to 3 in steps of 1/3. Honest values range from 0 to 1. */
const ALL = Array.from({ length: 16 }, (_, index) => thirds(index - 6));
const HONEST = ALL.filter((value) => compare(value, ZERO) >= 0 && compare(value, ONE) <= 0);

/**
 * Searches the grid for the worst that one Byzantine node can do when honest values are at most 1 apart. Returns how
 * far it can push two nodes apart, and how far it can push a node outside the honest range.
 */
function worst(honest: readonly (readonly Rational[])[]): { apart: Rational; stray: Rational } {
  let [apart, stray] = [ZERO, ZERO];
  for (const values of honest) {
    const sorted = values.toSorted(compare);
    const results = ALL.map((lie) => next([...values, lie], 1)).toSorted(compare);
    const [low, high] = [results[0] ?? ZERO, results.at(-1) ?? ZERO];
    apart = max(apart, sub(high, low));
    stray = max(stray, max(sub(high, sorted.at(-1) ?? ZERO), sub(sorted[0] ?? ZERO, low)));
  }
  return { apart, stray };
}

function tuples(length: number): readonly (readonly Rational[])[] {
  if (length === 0) return [[]];
  return tuples(length - 1).flatMap((rest) => HONEST.map((value) => [...rest, value]));
}

describe('meanOfAcceptable', () => {
  it('drops outliers that have too few values nearby, regardless of input order', () => {
    const values = [0, 3, 1, 30, -30].map(thirds);
    expect(toText(next(values, 2))).to.equal('4/9');
    expect(toText(next(values.toReversed(), 2))).to.equal('4/9');
  });

  it('accepts a value whose distance from the others equals the spread bound, but not one farther away', () => {
    const at = [0, 0, 0, 3].map(thirds);
    expect(toText(next(at, 1))).to.equal('1/4');
    const beyond = [ZERO, ZERO, ZERO, fraction(1001n, 1000n)];
    expect(toText(next(beyond, 1))).to.equal('0');
  });

  it("keeps the node's own value when no value is acceptable", () => {
    expect(toText(next([thirds(1), thirds(20), thirds(40), thirds(60)], 1))).to.equal('1/3');
  });

  for (const n of [4, 5]) {
    it(`lets one Byzantine node push results up to 2/n apart and 1/n outside the honest range when n = ${n}`, () => {
      const { apart, stray } = worst(tuples(n - 1));
      expect(toText(apart)).to.equal(toText(fraction(2n, BigInt(n))));
      expect(toText(stray)).to.equal(toText(fraction(1n, BigInt(n))));
    });
  }

  it('can fail to shrink the spread at all when n = 3t', () => {
    // The Byzantine node sends -1 to one node and 2 to the other. The 2t/n bound would be 2/3, but it requires n > 3t.
    const low = next([ZERO, ONE, thirds(-3)], 1);
    const high = next([ONE, ZERO, thirds(6)], 1);
    expect(toText(sub(high, low))).to.equal('1');
  });
});

describe('the Fast Convergence Algorithm (FCA) bounds', () => {
  const plan = { ids: idsOf(10), f: 2, arithmetic: 'rational', delta: '5' } as const;

  it('shrink by a factor of 2t/n per round, starting from the input spread', () => {
    expect([0, 1, 2].map((round) => toText(fcaSpreadBound(plan, round)))).to.deep.equal([
      '5',
      '2',
      '4/5',
    ]);
  });

  it('allow a validity error of t/n times the spread per round, and t/(n - 2t) times the input spread overall', () => {
    expect(toText(fcaRoundMargin(plan, 0))).to.equal('1');
    expect(toText(fcaInputMargin(plan))).to.equal('5/3');
  });
});
