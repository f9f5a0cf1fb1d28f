import { expect } from 'chai';
import { describe, it } from 'mocha';
import { exponentOf } from '../../../../pkg/cli/sweep/exponent.ts';

const SIZES = [64, 216, 1000, 4096];

const curve = (
  of: (n: number) => number,
  sizes: readonly number[] = SIZES,
): readonly (readonly [number, number])[] => sizes.map((n) => [n, of(n)]);

describe('exponentOf', () => {
  for (const exponent of [1, 1 / 2, 1 / 3, 2, -1]) {
    it(`finds the exponent ${exponent.toFixed(2)}, even with 5% noise`, () => {
      expect(exponentOf(curve((n) => 7 * n ** exponent))).to.be.closeTo(exponent, 1e-9);
      const errors = [1.05, 0.95, 1.05, 0.95];
      const noisy = SIZES.map((n, i) => [n, n ** exponent * (errors[i] ?? 1)] as const);
      expect(exponentOf(noisy)).to.be.closeTo(exponent, 0.03);
    });
  }

  it('returns the least-squares slope on a log-log scale', () => {
    // The logarithms are 0, 1, and 2 for x, and 0, 0.5, and 1.5 for y.
    const points = [0, 0.5, 1.5].map((y, x) => [Math.exp(x), Math.exp(y)] as const);
    expect(exponentOf(points)).to.be.closeTo(0.75, 1e-9);
  });

  /** The mean number of rounds that push gossip takes on complete graphs of 8, 32, 128, and 512 nodes. */
  const measured = [
    [8, 5.3],
    [32, 9.3],
    [128, 12.8],
    [512, 16.4],
  ] as const;

  const others = {
    'grows as log n': curve(Math.log2),
    'grows as log n in measured data': measured,
    'grows as n (ln n + 3), which is nearly linear': curve(
      (n) => 2 * n * Math.ceil(Math.log(n) + 3),
      [250, 1000, 4000, 16_000],
    ),
    'grows as n log n': curve((n) => n * Math.log2(n)),
    'grows as n log n in measured data': measured.map(([n, rounds]) => [n, n * rounds] as const),
    'is constant': curve(() => 5),
    'grows as n^0.15, which resembles a logarithm': curve((n) => n ** 0.15),
    'zigzags around its trend': SIZES.map((n, i) => [n, n * (i % 2 === 0 ? 1.5 : 0.6)] as const),
    'has only two points': curve((n) => n, [64, 4096]),
    'reaches 0': curve((n) => n - 64),
  };
  for (const [name, points] of Object.entries(others)) {
    it(`returns undefined for a curve that ${name}`, () => {
      expect(exponentOf(points)).to.equal(undefined);
    });
  }
});
