import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { compareNodeIds, nodeId, type NodeId } from '../../../pkg/core/ids.ts';
import { Random } from '../../../pkg/core/random.ts';
import type { CrashPoint } from '../../../pkg/core/crash-point.ts';
import { randomCrashPlan } from '../../../pkg/faults/crash-plan.ts';

const nodes = (count: number): NodeId[] =>
  Array.from({ length: count }, (_, index) => nodeId(`n${index + 1}`));

function draw(seed: number, count: number, budget: number, probability: number): CrashPoint[] {
  const random = Random.fromSeed(seed);
  return randomCrashPlan({ candidates: nodes(count), budget, probability, random });
}

/** Returns every node's random crash point, using a budget that lets all of them crash. */
const allDraws = (seed: number, count: number, probability: number): CrashPoint[] =>
  draw(seed, count, count, probability);

describe('randomCrashPlan', () => {
  it('never exceeds the budget or crashes a node twice, across 5,000 seeds', () => {
    for (let seed = 0; seed < 5000; seed++) {
      const count = 1 + (seed % 12);
      const budget = (seed % 7) - 1;
      const plan = draw(seed, count, budget, [0.01, 0.3, 0.9, 1][seed % 4] ?? 0);
      const allowed = Math.max(0, Math.min(budget, count));
      expect(plan.length, `seed ${seed}`).to.equal(allowed);
      expect(new Set(plan.map(({ node }) => node)).size).to.equal(plan.length);
    }
  });

  it('keeps the earliest crashes, breaks ties by ID, and sorts the result by ID', () => {
    for (let seed = 0; seed < 500; seed++) {
      // Alternate between a low crash probability, which makes ties rare, and a high one, which makes them common.
      const probability = seed % 2 === 0 ? 0.02 : 0.6;
      const winners = allDraws(seed, 12, probability)
        .toSorted((a, b) => a.afterSends - b.afterSends || compareNodeIds(a.node, b.node))
        .slice(0, 4)
        .toSorted((a, b) => compareNodeIds(a.node, b.node));
      expect(draw(seed, 12, 4, probability), `seed ${seed}`).to.deep.equal(winners);
    }
  });

  it('breaks ties in natural ID order, with n2 before n10', () => {
    const plan = draw(1, 12, 3, 1);
    expect(plan).to.deep.equal(nodes(3).map((node) => ({ node, afterSends: 1 })));
  });

  it("picks each node's crash point independently of the other candidates and their order", () => {
    for (let seed = 0; seed < 200; seed++) {
      const few = allDraws(seed, 6, 0.05);
      expect(allDraws(seed, 7, 0.05).slice(0, 6), `seed ${seed}`).to.deep.equal(few);
      const random = Random.fromSeed(seed);
      const candidates = nodes(6).toReversed();
      const backwards = randomCrashPlan({ candidates, budget: 6, probability: 0.05, random });
      expect(backwards).to.deep.equal(few);
    }
  });

  it('produces the same plan for the same seed, and a different plan for another seed', () => {
    expect(draw(7, 9, 4, 0.1)).to.deep.equal(draw(7, 9, 4, 0.1));
    expect(draw(7, 9, 4, 0.1)).to.not.deep.equal(draw(8, 9, 4, 0.1));
  });

  it("crashes no nodes when the probability is 0, and every node after its first send when it's 1", () => {
    for (let seed = 0; seed < 100; seed++) {
      expect(draw(seed, 9, 9, 0)).to.deep.equal([]);
      expect(draw(seed, 9, 9, 1).every(({ afterSends }) => afterSends === 1)).to.equal(true);
      expect(draw(seed, 9, 9, 1)).to.have.length(9);
    }
  });

  it('sets afterSends to a positive integer for any probability', async () => {
    await fc.assert(
      fc.property(
        fc.nat(),
        fc.double({ min: 0, max: 1, noNaN: true }),
        fc.nat(20),
        (seed, probability, budget) =>
          draw(seed, 10, budget, probability).every(
            ({ afterSends }) => Number.isSafeInteger(afterSends) && afterSends >= 1,
          ),
      ),
    );
  });

  it('samples crash points from a geometric distribution', () => {
    const draws: number[] = [];
    for (let seed = 0; seed < 2000; seed++) {
      for (const { afterSends } of allDraws(seed, 10, 0.1)) draws.push(afterSends);
    }
    const share = (test: (k: number) => boolean): number => draws.filter(test).length / 20_000;
    const mean = draws.reduce((sum, k) => sum + k, 0) / draws.length;
    expect(draws).to.have.length(20_000);
    // The mean is 1/p = 10 and the variance is (1-p)/p^2 = 90, so the standard error is 0.067. We allow six standard
    // errors, or 0.41.
    expect(mean).to.be.within(9.59, 10.41);
    // P(1) = 0.1 with standard error 0.0021, and P(> 10) = 0.9^10 = 0.3487 with standard error 0.0034. We allow six
    // standard errors for each.
    expect(share((k) => k === 1)).to.be.within(0.087, 0.113);
    expect(share((k) => k > 10)).to.be.within(0.328, 0.37);
  });
});
