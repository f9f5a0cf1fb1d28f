import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../../../pkg/core/random.ts';
import {
  DelayEstimate,
  RunningMedian,
} from '../../../../../pkg/algorithms/gossip/reliable/delays.ts';

describe('DelayEstimate', () => {
  const bounds = { minMs: 50, maxMs: 2000 };

  it('uses the minimum wait when there are no samples or all delays are zero', () => {
    const estimate = new DelayEstimate(bounds);
    expect(estimate.waitMs(0)).to.equal(50);
    for (let i = 0; i < 20; i++) estimate.sample(0, 0);
    expect(estimate.waitMs(0)).to.equal(50);
  });

  it('overestimates a long delay after one sample, and converges to that delay with more samples', () => {
    const estimate = new DelayEstimate(bounds);
    // The wait is the smoothed delay plus four times the smoothed deviation: 400 / 8 + 4 * (400 / 4) = 450.
    estimate.sample(400, 0);
    expect(estimate.waitMs(0)).to.equal(450);
    for (let i = 0; i < 50; i++) estimate.sample(400, 0);
    expect(estimate.waitMs(0)).to.be.within(399, 410);
  });

  it('caps the wait at maxMs, and lowers it again when delays shrink', () => {
    const estimate = new DelayEstimate(bounds);
    estimate.sample(1e9, 0);
    expect(estimate.waitMs(0)).to.equal(2000);
    for (let i = 0; i < 300; i++) estimate.sample(1, 0);
    expect(estimate.waitMs(0)).to.equal(50);
  });

  it('halves the wait each time halvedMs passes without a sample, but only if halvedMs is set', () => {
    const [forgetful, faithful] = [{ ...bounds, halvedMs: 1000 }, bounds].map((options) => {
      const estimate = new DelayEstimate(options);
      estimate.sample(1600, 10_000);
      return estimate;
    });
    const times = [10_000, 10_999, 11_000, 13_000, 60_000];
    expect(times.map((now) => forgetful?.waitMs(now))).to.deep.equal([1800, 1800, 900, 225, 50]);
    expect(times.map((now) => faithful?.waitMs(now))).to.deep.equal(times.map(() => 1800));
    forgetful?.sample(0, 60_000);
    expect(forgetful?.waitMs(60_000)).to.equal(50);
  });
});

describe('RunningMedian', () => {
  it('converges to within a factor of 1.25 of the median, on average', () => {
    const random = Random.fromSeed(1);
    const median = new RunningMedian({ min: 10, max: 10_000 });
    let sum = 0;
    for (let i = 0; i < 2000; i++) {
      median.sample(random.uniform(500, 700));
      if (i >= 100) sum += Math.log(median.estimate);
    }
    expect(Math.exp(sum / 1900)).to.be.within(600 / 1.25, 600 * 1.25);
  });

  it('grows by only a factor of 1.25 per outlier, and stays within its bounds', () => {
    const median = new RunningMedian({ min: 10, max: 100 });
    for (let i = 0; i < 5; i++) median.sample(1e9);
    // Each of the five outliers multiplies the estimate by 1.25, which gives 10 * 1.25^5.
    expect(median.estimate).to.be.closeTo(30.5, 0.1);
    for (let i = 0; i < 100; i++) median.sample(1e9);
    expect(median.estimate).to.equal(100);
    for (let i = 0; i < 100; i++) median.sample(0);
    expect(median.estimate).to.equal(10);
  });
});
