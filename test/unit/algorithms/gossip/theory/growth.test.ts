import { expect } from 'chai';
import { describe, it } from 'mocha';
import { binomial, meanOf } from '../../../../../pkg/algorithms/gossip/theory/distribution.ts';
import {
  growthTailBound,
  hearingProbability,
  expectedGrowth,
  expectedRounds,
  stepTailBound,
  type MeasuredStep,
  type SpreadingModel,
} from '../../../../../pkg/algorithms/gossip/theory/growth.ts';
import { infectAndDieReach } from '../../../../../pkg/algorithms/gossip/theory/infect-and-die.ts';
import { roundsToInformAll } from '../../../../../pkg/algorithms/gossip/theory/rounds.ts';

const SPEC: SpreadingModel = { mode: 'spec', n: 300, fanOut: 6, loss: 0.1 };

/**
 * Creates one gossip step per argument. Each step has 20 senders and 299 uninformed nodes, and the argument is how many
 * of those nodes it reaches.
 */
const steps = (...heard: readonly number[]): MeasuredStep[] =>
  heard.map((number) => ({ telling: 20, lacking: 299, heard: number }));

describe('the rumor growth model', () => {
  it('matches the exact final coverage of infect-and-die gossip', () => {
    for (const fanOut of [4, 6, 8]) {
      const { coverage } = infectAndDieReach({ ...SPEC, fanOut });
      const growth = expectedGrowth({ ...SPEC, fanOut }, SPEC.n);
      expect(growth.at(-1)! / SPEC.n, `fan-out ${fanOut}`).to.be.closeTo(coverage, 0.003);
    }
  });

  it('predicts the number of rounds to within 1 of the exact expectation @slow', () => {
    for (const mode of ['push', 'pull', 'push-pull'] as const) {
      for (const loss of [0, 0.2]) {
        const exact = meanOf(roundsToInformAll({ mode, n: 300, loss }));
        const rounds = expectedRounds({ mode, n: 300, loss, fanOut: 1 }, 300);
        expect(rounds, `${mode}, loss ${loss}`).to.be.closeTo(exact, 1);
      }
    }
  });

  it('gives an upper bound on the tail probability of the number of nodes reached in one pull round', () => {
    const pull: SpreadingModel = { mode: 'pull', n: 101, fanOut: 1, loss: 0.1 };
    const step = { telling: 40, lacking: 61 };
    const chances = [...binomial(61, hearingProbability(pull, 40))];
    const mean = meanOf(Float64Array.from(chances));
    for (const heard of [0, 5, 15, 25, 40, 61]) {
      const tail = chances
        .filter((_, i) => (heard < mean ? i <= heard : i >= heard))
        .reduce((sum, chance) => sum + chance, 0);
      const bound = stepTailBound(pull, step, heard);
      expect(bound, `${heard} nodes`).to.be.at.least(tail * (1 - 1e-9));
      // The Chernoff bound must not be too loose either: it must stay below the exact probability raised to the power
      // 0.4.
      expect(Math.log(bound)).to.be.below(0.4 * Math.log(tail) + 1e-9);
    }
  });

  it('equates the chance that the first step reaches no one with the chance that every message is lost', () => {
    const step = { telling: 1, lacking: 299 };
    expect(stepTailBound(SPEC, step, 0)).to.be.closeTo(0.1 ** 6, 1e-7);
    expect(stepTailBound({ ...SPEC, loss: 0 }, step, 0)).to.be.below(1e-9);
    expect(stepTailBound(SPEC, step, 6)).to.be.above(0.1);
  });

  it("treats many small deviations as unlikely only when they're in the same direction", () => {
    const mean = 299 * hearingProbability(SPEC, 20);
    const [more, less] = [Math.round(mean + 12), Math.round(mean - 12)];
    expect(growthTailBound(SPEC, steps(more))).to.be.above(0.1);
    expect(growthTailBound(SPEC, steps(...Array<number>(20).fill(more)))).to.be.below(1e-6);
    const both = Array.from({ length: 20 }, (_, i) => (i % 2 === 0 ? more : less));
    expect(growthTailBound(SPEC, steps(...both))).to.be.above(0.1);
  });
});
