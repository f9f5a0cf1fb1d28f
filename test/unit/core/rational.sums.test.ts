import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { add, exactMean, exactSum, fromNumber, toNumber } from '../../../pkg/core/rational.ts';

const finite = fc.double({ noNaN: true, noDefaultInfinity: true });

describe('exact sums', () => {
  it('lose no precision to cancellation or intermediate overflow', () => {
    for (const [values, total, mean] of [
      [[1e16, 1, -1e16, 1], 2, 0.5],
      [[0.1, 0.1, 0.1], 0.30000000000000004, 0.1],
      [[1.7e308, 1.7e308, -1.7e308, 5e-324], 1.7e308, 4.25e307],
      [[1.7e308, 1.7e308], Infinity, 1.7e308],
      [[-0, 0], 0, 0],
    ] as const) {
      expect(exactSum(values), values.join(', ')).to.equal(total);
      expect(exactMean(values), values.join(', ')).to.equal(mean);
    }
    expect(exactSum([])).to.equal(0);
    expect(exactMean([])).to.deep.equal(Number.NaN);
    expect(exactSum([1, Infinity])).to.deep.equal(Number.NaN);
  });

  it("don't depend on order, and are exactly 0 when the values cancel", async () => {
    await fc.assert(
      fc.property(fc.array(finite, { minLength: 1, maxLength: 12 }), (values) => {
        expect(exactSum(values)).to.equal(exactSum(values.toReversed()));
        expect(exactSum([...values, ...values.map((value) => -value)])).to.equal(0);
      }),
      { seed: 7 },
    );
  });

  it('are the doubles nearest to the exact fractions', async () => {
    // Small multiples of a few powers of two often land exactly between two doubles.
    const coarse = fc
      .tuple(fc.integer({ min: -9, max: 9 }), fc.constantFrom(0, -52, -53, -54, -106))
      .map(([n, e]) => n * 2 ** e);
    const value = fc.oneof(coarse, fc.double({ min: -1e9, max: 1e9, noNaN: true }));
    await fc.assert(
      fc.property(fc.array(value, { minLength: 1, maxLength: 9 }), (values) => {
        const sum = values.map((one) => fromNumber(one)).reduce(add);
        expect(exactSum(values)).to.equal(toNumber(sum));
        expect(exactMean(values)).to.equal(
          toNumber({ n: sum.n, d: sum.d * BigInt(values.length) }),
        );
      }),
      { seed: 7, numRuns: 3000 },
    );
  });

  it('give a mean that lies between the smallest and the largest value', async () => {
    await fc.assert(
      fc.property(fc.array(finite, { minLength: 1, maxLength: 12 }), (values) => {
        expect(exactMean(values)).within(Math.min(...values), Math.max(...values));
        expect(exactMean(values.map(() => values[0]!))).to.equal(values[0]! + 0);
      }),
      { seed: 7 },
    );
  });
});
