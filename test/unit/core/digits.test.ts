import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { smallestDistance, decimalsFor, digitsFor } from '../../../pkg/core/digits.ts';

describe('the digits of a number', () => {
  it('tell two numbers apart that lie so far from each other', () => {
    const power = fc.integer({ min: -6, max: 9 });
    fc.assert(
      fc.property(
        power,
        fc.double({ min: 1, max: 9.99, noNaN: true }),
        power,
        (high, lead, low) => {
          const apart = 10 ** Math.min(low, high);
          // A double has no more digits.
          fc.pre(high - Math.log10(apart) < 13);
          const [one, other] = [lead * 10 ** high, lead * 10 ** high + apart];
          const text = (value: number): string => value.toPrecision(digitsFor(value, apart, 3));
          expect(text(one)).to.not.equal(text(other));
          expect(one.toFixed(decimalsFor(apart))).to.not.equal(other.toFixed(decimalsFor(apart)));
        },
      ),
    );
  });

  it('are no more than were asked for where these are enough', () => {
    expect(digitsFor(0.4432, 0.1, 4)).to.equal(4);
    for (const apart of [0, -1, Infinity, Number.NaN]) expect(digitsFor(1e9, apart, 4)).to.equal(4);
    for (const value of [0, Infinity, Number.NaN]) expect(digitsFor(value, 1, 4)).to.equal(4);
  });

  it('are those that a double has, however near the numbers are', () => {
    expect(digitsFor(1, 1e-300, 4)).to.equal(17);
    expect(decimalsFor(1e-300)).to.equal(17);
  });

  it('show the smallest of the distances that there are', () => {
    expect(smallestDistance(0.001, 0.03)).to.equal(0.001);
    expect(smallestDistance(0.001, 0)).to.equal(0.001);
    expect(smallestDistance(0, Infinity)).to.equal(0);
  });
});
