import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  provenFactor,
  targetSpread,
  roundsToReach,
  worstCaseSpread,
} from '../../../../../pkg/algorithms/agreement/bounds/contraction.ts';
import {
  AVERAGES,
  type Model,
  type RuleName,
  type AgreementSetting,
} from '../../../../../pkg/algorithms/agreement/plan.ts';
import { ONE, ZERO, fraction, fromText, toText } from '../../../../../pkg/core/rational.ts';

const setting = (model: Model, rule: RuleName, n: number, f: number): AgreementSetting => ({
  model,
  rule,
  n,
  f,
});
/**
 * Returns a setting whose contraction factor is 1/b. With f = 1, the sync-byzantine `select` rule averages n - 2
 * values, so we use n = b + 2.
 */
const base = (b: number): AgreementSetting => setting('sync-byzantine', 'select', b + 2, 1);
const rounds = (given: AgreementSetting, ratio: bigint, maxRounds = 1_000): number | undefined =>
  roundsToReach(given, fraction(ratio), ONE, maxRounds);

describe('roundsToReach', () => {
  it('avoids rounding errors when the factor is 1/b and spread/epsilon is b^k or b^k ± 1', () => {
    let large = 0;
    let small = 0;
    for (let b = 2; b <= 20; b++) {
      for (let k = 1; BigInt(b) ** BigInt(k) <= 2n ** 53n; k++) {
        const power = BigInt(b) ** BigInt(k);
        expect(rounds(base(b), power), `${b}^${k}`).to.equal(k);
        expect(rounds(base(b), power + 1n), `${b}^${k}+1`).to.equal(k + 1);
        expect(rounds(base(b), power - 1n), `${b}^${k}-1`).to.equal(b === 2 && k === 1 ? 0 : k);
        const byLogarithm = (x: bigint): number => Math.ceil(Math.log(Number(x)) / Math.log(b));
        if (byLogarithm(power) > k) large += 1;
        if (byLogarithm(power + 1n) < k + 1) small += 1;
      }
    }
    // Confirm that logarithms do give wrong answers in this range. Otherwise, the test would be vacuous.
    expect(large).to.be.above(0);
    expect(small).to.be.above(0);
  });

  const counterexamples: readonly (readonly [ratio: bigint, b: number, want: number])[] = [
    [9n, 3, 2],
    [125n, 5, 3],
    [6n ** 20n + 1n, 6, 21],
    [7n ** 18n + 1n, 7, 19],
  ];
  for (const [ratio, b, want] of counterexamples) {
    it(`returns ${want} rounds for a spread-to-epsilon ratio of ${ratio} and a factor of 1/${b}`, () => {
      expect(rounds(base(b), ratio)).to.equal(want);
    });
  }

  const half = setting('sync-byzantine', 'midpoint', 4, 1);
  const third = setting('sync-byzantine', 'select', 10, 2);
  const twoThirds = setting('sync-byzantine', 'mean', 7, 2);
  const threeQuarters = setting('async-crash', 'mean', 7, 3);
  const table: readonly (readonly [AgreementSetting, text: string, want: readonly number[]])[] = [
    [half, '1/2', [4, 7, 10, 20]],
    [third, '1/3', [3, 5, 7, 13]],
    [twoThirds, '2/3', [6, 12, 18, 35]],
    [threeQuarters, '3/4', [9, 17, 25, 49]],
  ];
  for (const [given, text, want] of table) {
    it(`matches the known round counts for a contraction factor of ${text}`, () => {
      const ratios = [10n, 100n, 1_000n, 1_000_000n];
      expect(ratios.map((ratio) => rounds(given, ratio))).to.deep.equal(want);
    });
  }

  it('returns 0 when the inputs are already within epsilon', () => {
    expect(roundsToReach(half, ONE, ONE, 0)).to.equal(0);
    expect(roundsToReach(half, ZERO, ZERO, 0)).to.equal(0);
  });

  it('returns 1 when f = 0, even for exact agreement', () => {
    expect(roundsToReach(setting('async-crash', 'mean', 4, 0), ONE, ZERO, 10)).to.equal(1);
    expect(roundsToReach(setting('sync-crash', 'median', 4, 0), ONE, ZERO, 10)).to.equal(1);
  });

  it('returns undefined when more than maxRounds rounds are needed', () => {
    expect(rounds(half, 1_024n, 10)).to.equal(10);
    expect(rounds(half, 1_025n, 10)).to.equal(undefined);
    expect(roundsToReach(half, ONE, ZERO, 100)).to.equal(undefined);
    const crash = setting('sync-crash', 'mean', 7, 3);
    expect(roundsToReach(crash, ONE, ZERO, 4)).to.equal(4);
    expect(roundsToReach(crash, ONE, ZERO, 3)).to.equal(undefined);
  });

  it('returns undefined without a proven factor or outside the fault model', () => {
    expect(rounds(setting('sync-byzantine', 'median', 7, 2), 10n)).to.equal(undefined);
    expect(rounds(setting('async-crash', 'mean', 4, 2), 10n)).to.equal(undefined);
    expect(rounds(setting('sync-crash', 'mean', 3, 3), 10n)).to.equal(undefined);
  });

  it('assumes the worst distribution of crashes across rounds in sync-crash', () => {
    const crash = setting('sync-crash', 'mean', 7, 3);
    const needed = ['3/7', '2/5', '2/35', '1/18', '1/210', '1/211'].map((text) =>
      roundsToReach(crash, ONE, fromText(text)!, 100),
    );
    expect(needed).to.deep.equal([1, 2, 2, 3, 3, 4]);
  });
});

describe('worstCaseSpread', () => {
  it('shrinks to 3/7, 2/35, 1/210, and then 0 for the sync-crash mean with n = 7 and f = 3', () => {
    const given = setting('sync-crash', 'mean', 7, 3);
    const run = [0, 1, 2, 3, 4, 5, 1_000_000].map((r) => toText(worstCaseSpread(given, r)!));
    expect(run).to.deep.equal(['1', '3/7', '2/35', '1/210', '0', '0', '0']);
  });

  it('reaches 0 after exactly f + 1 rounds in sync-crash, for every averaging rule', () => {
    for (const rule of AVERAGES) {
      const given = setting('sync-crash', rule, 9, 4);
      expect(toText(worstCaseSpread(given, 5)!)).to.equal('0');
      expect(toText(worstCaseSpread(given, 4)!)).to.not.equal('0');
    }
  });

  it('is a power of the contraction factor in async-crash', () => {
    expect(toText(worstCaseSpread(setting('async-crash', 'mean', 7, 2), 3)!)).to.equal('8/125');
    expect(toText(worstCaseSpread(setting('async-crash', 'mean', 7, 0), 1)!)).to.equal('0');
  });

  it('is undefined without a proven factor or outside the fault model', () => {
    expect(worstCaseSpread(setting('async-crash', 'median', 4, 1), 1)).to.equal(undefined);
    expect(worstCaseSpread(setting('async-crash', 'mean', 4, 2), 1)).to.equal(undefined);
    expect(worstCaseSpread(setting('sync-crash', 'mean', 3, 3), 1)).to.equal(undefined);
  });
});

describe('targetSpread', () => {
  it('costs an extra round with floating point when the worst-case spread lands exactly on epsilon', () => {
    const given = setting('sync-byzantine', 'mean', 12, 1);
    const epsilon = fraction(1n, 10n);
    expect(provenFactor(given)).to.deep.equal(epsilon);
    const counted = (['rational', 'float'] as const).map((arithmetic) =>
      roundsToReach(given, ONE, targetSpread(arithmetic, epsilon), 10),
    );
    expect(counted).to.deep.equal([1, 2]);
  });

  it('costs no extra round when the worst-case spread is about 1% below epsilon', () => {
    const given = setting('sync-byzantine', 'mean', 12, 1);
    const epsilon = fraction(101n, 1000n);
    expect(roundsToReach(given, ONE, targetSpread('float', epsilon), 10)).to.equal(1);
  });
});
