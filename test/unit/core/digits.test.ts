import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { smallestDistance, decimalsFor, digitsFor } from '../../../pkg/core/digits.ts';

describe('display precision', () => {
  it('uses enough digits to distinguish two numbers a given distance apart', async () => {
    const power = fc.integer({ min: -6, max: 9 });
    await fc.assert(
      fc.property(
        power,
        fc.double({ min: 1, max: 9.99, noNaN: true }),
        power,
        (high, lead, low) => {
          const apart = 10 ** Math.min(low, high);
          // Skip cases that need more digits than a double has.
          fc.pre(high - Math.log10(apart) < 13);
          const [one, other] = [lead * 10 ** high, lead * 10 ** high + apart];
          const text = (value: number): string => value.toPrecision(digitsFor(value, apart, 3));
          expect(text(one)).to.not.equal(text(other));
          expect(one.toFixed(decimalsFor(apart))).to.not.equal(other.toFixed(decimalsFor(apart)));
        },
      ),
    );
  });

  it("uses the requested number of digits when that's enough", () => {
    expect(digitsFor(0.4432, 0.1, 4)).to.equal(4);
    for (const apart of [0, -1, Infinity, Number.NaN]) expect(digitsFor(1e9, apart, 4)).to.equal(4);
    for (const value of [0, Infinity, Number.NaN]) expect(digitsFor(value, 1, 4)).to.equal(4);
  });

  it('is capped at 17 digits, however close the numbers are', () => {
    expect(digitsFor(1, 1e-300, 4)).to.equal(17);
    expect(decimalsFor(1e-300)).to.equal(17);
  });

  it("is based on the smallest positive, finite distance, and uses a distance of 0 if there's none", () => {
    expect(smallestDistance(0.001, 0.03)).to.equal(0.001);
    expect(smallestDistance(0.001, 0)).to.equal(0.001);
    expect(smallestDistance(0, Infinity)).to.equal(0);
  });
});
