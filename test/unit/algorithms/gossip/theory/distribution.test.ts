import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import {
  binomial,
  meanOf,
  tailBound,
} from '../../../../../pkg/algorithms/gossip/theory/distribution.ts';
import { infectAndDieReach } from '../../../../../pkg/algorithms/gossip/theory/infect-and-die.ts';

/** Computes the exact distribution of the sum of `times` independent samples by convolution. */
function sumOf(distribution: readonly number[], times: number): number[] {
  let sums = [1];
  for (let draw = 0; draw < times; draw++) {
    const next = Array.from({ length: sums.length + distribution.length - 1 }, () => 0);
    sums.forEach((p, i) => distribution.forEach((q, j) => (next[i + j]! += p * q)));
    sums = next;
  }
  return sums;
}

/** Returns the one-sided probability of a result at least as far from the mean as `sum`. */
function tail(sums: readonly number[], mean: number, sum: number): number {
  return sums.reduce((total, p, i) => total + ((sum < mean ? i <= sum : i >= sum) ? p : 0), 0);
}

describe('tailBound', () => {
  it('is at least the exact tail probability and at most 100 times that probability', async () => {
    const weights = fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 2, maxLength: 6 });
    await fc.assert(
      fc.property(weights, fc.integer({ min: 1, max: 12 }), (parts, times) => {
        const whole = parts.reduce((total, part) => total + part, 0);
        fc.pre(whole > 0);
        const distribution = parts.map((part) => part / whole);
        const sums = sumOf(distribution, times);
        const mean = times * meanOf(Float64Array.from(distribution));
        for (let sum = 0; sum < sums.length; sum++) {
          const exact = tail(sums, mean, sum);
          const bound = tailBound(Float64Array.from(distribution), times, sum);
          expect(bound, `${sum} of ${parts.join(' ')}`).at.least(exact * (1 - 1e-6));
          if (exact > 0) expect(bound).at.most(Math.max(1e-300, exact) * 100);
        }
      }),
      { seed: 7 },
    );
  });

  it('returns the exact probability for the largest sum, 1 for the mean, and 0 for impossible sums', () => {
    const coin = Float64Array.of(0.5, 0.5);
    expect(tailBound(coin, 20, 20)).closeTo(2 ** -20, 1e-12);
    expect(tailBound(coin, 20, 10)).closeTo(1, 1e-12);
    expect(tailBound(coin, 20, 21)).equal(0);
    expect(tailBound(Float64Array.of(0, 1), 5, 5)).closeTo(1, 1e-12);
    expect(tailBound(Float64Array.of(0, 1), 5, 4)).equal(0);
    expect(tailBound(binomial(1000, 0.5), 1000, 500_000)).closeTo(1, 1e-9);
  });

  it('stays within a factor of 100 of the exact probability for a skewed distribution', () => {
    const { nodes } = infectAndDieReach({ n: 10, fanOut: 3, loss: 0 });
    expect(tailBound(nodes, 1, 4)).within(nodes[4]!, 100 * nodes[4]!);
    expect(tailBound(nodes, 10, 40)).below(1e-30);
  });
});
