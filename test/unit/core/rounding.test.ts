import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import {
  formatRoundedUp,
  shortestBetween,
  duration,
  formatShort,
  durationRoundedUp,
} from '../../../pkg/core/rounding.ts';

const positive = fc.double({ min: 1e-12, max: 1e12, noNaN: true });
const any = fc.double({ min: -1e6, max: 1e6, noNaN: true });

describe('number formatting', () => {
  it('shortens numbers to four significant digits', () => {
    expect(
      [0.44321, 1234.5, 0, -0.5, 0.00014, 1e9, 1e-12].map((value) => formatShort(value)),
    ).to.deep.equal(['0.4432', '1235', '0', '-0.5', '0.00014', '1e9', '1e-12']);
  });

  it('rounds distances up, so that it never understates them', async () => {
    expect(
      [0.000131, 0.00013, 0.96, 0.995, 99.1, 0].map((value) => formatRoundedUp(value)),
    ).to.deep.equal(['0.00014', '0.00013', '0.96', '1', '100', '0']);
    await fc.assert(
      fc.property(positive, (value) => {
        expect(Number(formatRoundedUp(value))).to.be.at.least(value * (1 - 1e-9));
        expect(Number(formatRoundedUp(value))).to.be.at.most(value * 1.11);
      }),
    );
  });

  it('summarizes a range with a short number that lies within it', async () => {
    expect(shortestBetween(0.44312, 0.44326)).to.equal('0.4432');
    expect(shortestBetween(0.5, 0.5)).to.equal('0.5');
    expect(shortestBetween(-1, 2)).to.equal('0.5');
    await fc.assert(
      fc.property(any, any, (a, b) => {
        const [low, high] = [Math.min(a, b), Math.max(a, b)];
        const named = Number(shortestBetween(low, high));
        const rounding = Math.max(Math.abs(low), Math.abs(high)) * 1e-6;
        expect(named).to.be.at.least(low - rounding);
        expect(named).to.be.at.most(high + rounding);
      }),
    );
  });

  it('shows a duration in milliseconds or seconds, depending on its length', () => {
    expect([
      duration(348.2),
      duration(23_234),
      durationRoundedUp(1403),
      durationRoundedUp(12),
    ]).to.deep.equal(['348 ms', '23.2 s', '1.41 s', '12 ms']);
  });
});
