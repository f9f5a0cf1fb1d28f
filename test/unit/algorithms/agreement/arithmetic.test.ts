import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import {
  float,
  rational,
  withArithmetic,
} from '../../../../pkg/algorithms/agreement/arithmetic.ts';
import { fraction, fromNumber, toText } from '../../../../pkg/core/rational.ts';
import { InvariantError } from '../../../../pkg/core/errors.ts';

const finite = fc.double({ noNaN: true, noDefaultInfinity: true });
const sortedDoubles = fc
  .array(finite, { minLength: 1, maxLength: 12 })
  .map((values) => values.toSorted(float.compare));

describe('floating-point arithmetic', () => {
  it('returns the exact mean of equal values, unlike a naive mean', async () => {
    expect((0.1 + 0.1 + 0.1) / 3).to.be.above(0.1);
    expect(float.mean([0.1, 0.1, 0.1])).to.equal(0.1);
    await fc.assert(
      fc.property(finite, fc.integer({ min: 1, max: 50 }), (value, count) => {
        expect(float.mean(Array.from({ length: count }, () => value)) === value).to.equal(true);
      }),
    );
  });

  it('keeps the mean and midpoint within the input range, even near the largest double', async () => {
    await fc.assert(
      fc.property(sortedDoubles, (values) => {
        const [low, high] = [values[0]!, values.at(-1)!];
        for (const result of [float.mean(values), float.midpoint(low, high)]) {
          expect(result >= low && result <= high, `${result} in [${low}, ${high}]`).to.equal(true);
        }
      }),
      { numRuns: 2_000 },
    );
  });

  it("doesn't overflow when averaging very large values", () => {
    const max = Number.MAX_VALUE;
    expect(float.mean([max, max, max])).to.equal(max);
    expect(float.mean([-max, -max, -max])).to.equal(-max);
    expect(float.mean([-max, -max, max, max])).to.be.within(-max, max);
    expect(float.mean([1e308, 1.5e308])).to.equal(1.25e308);
    expect(float.midpoint(1.8e307 * 9, max)).to.be.within(1.8e307 * 9, max);
    expect(float.midpoint(max, max)).to.equal(max);
  });

  it('keeps the midpoint in range for subnormal and adjacent doubles', () => {
    expect(float.midpoint(5e-324, 5e-324)).to.equal(5e-324);
    expect(float.midpoint(5e-324, 1e-323)).to.be.within(5e-324, 1e-323);
    expect(float.midpoint(1, 1 + Number.EPSILON)).to.be.within(1, 1 + Number.EPSILON);
  });

  it('computes the mean to within the rounding error bound', async () => {
    const unit = fc.array(fc.double({ min: 1, max: 2, noNaN: true }), {
      minLength: 1,
      maxLength: 16,
    });
    await fc.assert(
      fc.property(unit, (values) => {
        const sorted = values.toSorted(float.compare);
        const exact = rational.mean(sorted.map(fromNumber));
        const error = Math.abs(float.mean(sorted) - Number(exact.n) / Number(exact.d));
        // The sum is at most 32, so each of up to 15 additions has a rounding error of at most 2^-49. Dividing by the
        // count doesn't magnify that error.
        expect(error).to.be.below(16 * 2 ** -49);
      }),
    );
  });

  it('compares values numerically, and treats -0 and 0 as equal', () => {
    expect([10, 9, 1].toSorted(float.compare)).to.deep.equal([1, 9, 10]);
    expect(float.compare(-0, 0)).to.equal(0);
    expect(float.equals(-0, 0)).to.equal(true);
    expect(float.equals(1, 2)).to.equal(false);
  });

  it("returns 0 instead of -0 as a mean or midpoint, so the order of equal values doesn't matter", () => {
    for (const values of [[-0], [-0, -0], [-0, 0], [-5e-324, 0]]) {
      expect(Object.is(float.mean(values), 0)).to.equal(true);
      expect(Object.is(float.midpoint(values[0]!, values.at(-1)!), 0)).to.equal(true);
    }
  });

  it('parses only finite numbers', () => {
    const bad = [NaN, Infinity, -Infinity, '1', '', null, undefined, true, [], [1], {}, 1n];
    for (const json of bad) expect(float.parse(json), typeof json).to.equal(undefined);
    for (const json of [0, 1e308, -5e-324]) expect(float.parse(json)).to.equal(json);
  });

  it('round-trips values through JSON, including -0', () => {
    for (const value of [0, -0, 0.1, 1e308, 5e-324]) {
      const back = float.parse(JSON.parse(JSON.stringify(float.toJson(value))));
      expect(Object.is(back, value), String(value)).to.equal(true);
    }
  });

  it('converts a value to an exact fraction', () => {
    expect(float.toExact(0.5)).to.deep.equal(fraction(1n, 2n));
  });
});

describe('rational arithmetic', () => {
  it('computes exact means and midpoints', () => {
    const values = ['1/10', '1/10', '1/10'].map((text) => rational.parse(text)!);
    expect(toText(rational.mean(values))).to.equal('1/10');
    expect(toText(rational.midpoint(rational.parse('1/3')!, rational.parse('1/2')!))).to.equal(
      '5/12',
    );
  });

  it('parses a number using its shortest decimal representation', () => {
    expect(rational.parse(0.3)).to.deep.equal(fraction(3n, 10n));
    expect(rational.parse(1e21)).to.deep.equal(fraction(10n ** 21n));
    expect(rational.parse(1e-7)).to.deep.equal(fraction(1n, 10n ** 7n));
    expect(rational.parse(5e-324)).to.deep.equal(fraction(5n, 10n ** 324n));
    expect(rational.parse(-0)).to.deep.equal(fraction(0n));
  });

  it("rejects input that isn't a valid fraction", () => {
    const bad = [NaN, Infinity, 'x', '', null, undefined, false, [], ['1'], { n: 1n, d: 1n }, 1n];
    for (const json of bad) expect(rational.parse(json), typeof json).to.equal(undefined);
  });

  it('round-trips fractions through JSON and compares them by value', () => {
    const value = rational.parse('-22/7')!;
    expect(rational.toJson(value)).to.equal('-22/7');
    expect(rational.parse(rational.toJson(value))).to.deep.equal(value);
    expect(rational.equals(value, rational.parse('-44/14')!)).to.equal(true);
    expect(rational.equals(value, rational.parse('-22/8')!)).to.equal(false);
    expect(rational.compare(value, rational.toExact(value))).to.equal(0);
  });
});

describe('arithmetic implementations', () => {
  it('report their names and are frozen', () => {
    for (const [name, arithmetic] of Object.entries({ float, rational })) {
      expect(arithmetic.name).to.equal(name);
      expect(Object.isFrozen(arithmetic)).to.equal(true);
    }
  });

  it('can be selected by name with withArithmetic()', () => {
    for (const name of ['float', 'rational'] as const) {
      const half = withArithmetic(name, (arithmetic) => {
        const [low, high] = [arithmetic.parse(0), arithmetic.parse(1)];
        if (low === undefined || high === undefined) throw new Error('0 and 1 are values');
        return toText(arithmetic.toExact(arithmetic.midpoint(low, high)));
      });
      expect(half).to.equal('1/2');
    }
  });

  it('throw when asked for the mean of an empty list', () => {
    expect(() => float.mean([])).to.throw(InvariantError);
    expect(() => rational.mean([])).to.throw(RangeError);
  });
});
