import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../../pkg/core/random.ts';
import {
  intervalOfMean,
  intervalOfShare,
  studentQuantile,
} from '../../../../pkg/lab/sweep/intervals.ts';
import { mean, quantile, summarize } from '../../../../pkg/lab/sweep/stats.ts';

describe('quantile', () => {
  // Expected values are from R 4: quantile(c(1, 2, 4, 8, 16, 32), c(0, .05, .25, .5, .75, .95, 1)), type 7.
  const cases: readonly (readonly [share: number, want: number])[] = [
    [0, 1],
    [0.05, 1.25],
    [0.25, 2.5],
    [0.5, 6],
    [0.75, 14],
    [0.95, 28],
    [1, 32],
  ];
  for (const [share, want] of cases) {
    it(`returns ${want} for the ${share} quantile of [1, 2, 4, 8, 16, 32]`, () => {
      expect(quantile([1, 2, 4, 8, 16, 32], share)).to.be.closeTo(want, 1e-12);
    });
  }

  it('returns the only value in a one-element sample', () => {
    expect(quantile([7], 0.05)).to.equal(7);
  });
});

describe('summarize', () => {
  it('returns undefined for an empty sample', () => {
    expect(summarize([])).to.equal(undefined);
  });

  it('does not depend on the order of the values', () => {
    expect(summarize([3, 1, 2, 9])).to.deep.equal(summarize([9, 2, 1, 3]));
  });

  it('omits the confidence interval for a single value or identical values', () => {
    expect(summarize([2])).to.deep.include({ count: 1, mean: 2, low: null, high: null });
    expect(summarize([5, 5, 5])).to.deep.include({ mean: 5, low: null, high: null, q95: 5 });
  });

  it('ranks missing values above all others and omits the mean', () => {
    const summary = summarize([1, 2, 3], 3);
    expect(summary).to.deep.include({ count: 3, missing: 3, mean: null, low: null, high: null });
    expect(summary).to.deep.include({ q25: 2.25, median: null, q95: null, meanOfCounted: 2 });
    expect(summarize([], 3)).to.deep.include({
      count: 0,
      missing: 3,
      q05: null,
      meanOfCounted: null,
    });
    // The two missing values sort last, so the median of all five is the largest known value.
    expect(summarize([1, 2, 3], 2)?.median).to.equal(3);
  });
});

describe('studentQuantile', () => {
  // The 97.5% quantiles from a standard t table.
  const table: readonly (readonly [degrees: number, t: number])[] = [
    [1, 12.706],
    [2, 4.303],
    [3, 3.182],
    [4, 2.776],
    [9, 2.262],
    [30, 2.042],
    [120, 1.98],
    [9999, 1.96],
  ];
  for (const [degrees, t] of table) {
    it(`returns ${t} for ${degrees} degrees of freedom`, () => {
      expect(studentQuantile(degrees)).to.be.closeTo(t, 0.0006);
    });
  }
});

describe('the 95% confidence interval for a mean', () => {
  /** Distributions that are typical of sweeps, each with its true mean and the minimum acceptable coverage. */
  const measures: readonly {
    readonly name: string;
    readonly draw: (random: Random) => number;
    readonly mean: number;
    readonly least: number;
  }[] = [
    { name: 'times, evenly spread', draw: (random) => random.float(), mean: 0.5, least: 0.92 },
    {
      name: 'rounds: mostly 4, at times 3 or 5',
      draw: (random) => 3 + (random.chance(0.8) ? 1 : 2 * random.integer(2)),
      mean: 4,
      least: 0.93,
    },
    {
      name: 'rounds: 3, and 4 in one run of five',
      draw: (random) => (random.chance(0.2) ? 4 : 3),
      mean: 3.2,
      least: 0.9,
    },
    // The t interval assumes roughly normal values. This distribution is far from normal, so we accept lower coverage.
    {
      name: 'waiting times, exponential',
      draw: (random) => -Math.log(1 - random.float()),
      mean: 1,
      least: 0.86,
    },
  ];
  const SAMPLES = 4000;
  for (const { name, draw, mean: truth, least } of measures) {
    for (const runs of [2, 3, 5, 10, 40]) {
      it(`contains the true mean at least ${least * 100}% of the time for ${runs} runs (distribution: "${name}")`, () => {
        const random = Random.fromSeed(42).fork(`${name} ${runs}`);
        let [given, covered] = [0, 0];
        for (let sample = 0; sample < SAMPLES; sample++) {
          const values = Array.from({ length: runs }, () => draw(random));
          const interval = intervalOfMean(values, mean(values));
          if (interval === undefined) continue;
          given += 1;
          if (interval[0] <= truth && truth <= interval[1]) covered += 1;
        }
        expect(covered / given).to.be.at.least(least);
      });
    }
  }
});

describe('the 95% confidence interval for a proportion', () => {
  it('matches the Wilson score interval', () => {
    // Expected values are from SciPy: binomtest(7, 50).proportion_ci(method='wilson').
    const [low = 0, high = 0] = intervalOfShare(7, 50) ?? [];
    expect([low, high].map((end) => end.toFixed(4))).to.deep.equal(['0.0695', '0.2619']);
  });

  it('starts at 0 when no run succeeds, ends at 1 when all succeed, and is undefined for an empty sample', () => {
    expect(intervalOfShare(0, 0)).to.equal(undefined);
    expect(intervalOfShare(0, 10)?.[0]).to.equal(0);
    expect(intervalOfShare(10, 10)?.[1]).to.equal(1);
    expect(intervalOfShare(10, 10)?.[0]).to.be.closeTo(0.7225, 1e-4);
  });

  it('contains the true proportion in about 95% of samples on average, and in at least 83% in the worst case', () => {
    for (const runs of [3, 5, 10, 50]) {
      const covered = Array.from({ length: 99 }, (_, index) => coverage((index + 1) / 100, runs));
      expect(mean(covered), `${runs} runs`).to.be.at.least(0.945);
      expect(Math.min(...covered), `${runs} runs`).to.be.at.least(0.83);
    }
  });
});

/** Computes the exact coverage by summing the probability of every count whose interval contains `share`. */
function coverage(share: number, runs: number): number {
  let [mass, covered] = [(1 - share) ** runs, 0];
  for (let successes = 0; successes <= runs; successes++) {
    const [low = 0, high = 0] = intervalOfShare(successes, runs) ?? [];
    if (low <= share && share <= high) covered += mass;
    mass *= ((runs - successes) / (successes + 1)) * (share / (1 - share));
  }
  return covered;
}
