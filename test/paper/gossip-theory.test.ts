/**
 * Checks Murmuration's gossip predictions against the test suite's independent derivations, and checks both against
 * brute-force enumeration of small cases. The reference values serve only as an extra cross-check.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  meanOf,
  quantileOf,
  type Probabilities,
} from '../../pkg/algorithms/gossip/theory/distribution.ts';
import { infectAndDieReach } from '../../pkg/algorithms/gossip/theory/infect-and-die.ts';
import { pushMongeringReach } from '../../pkg/algorithms/gossip/theory/residue.ts';
import { roundsToInformAll } from '../../pkg/algorithms/gossip/theory/rounds.ts';
import {
  mongeringReachDistribution,
  exactReachDistribution,
  bruteForceReach,
  bruteForceRounds,
  exactRoundsDistribution,
} from '../support/gossip/theory.ts';
import { binomialTest, chiSquare } from '../support/statistics.ts';
import { roundsFormula } from '../support/rounds-formula.ts';

const MODES = ['push', 'pull', 'push-pull'] as const;
const STOPS = (['counter', 'coin'] as const).flatMap((kind) =>
  [true, false].flatMap((feedback) => [1, 2, 3].map((k) => ({ kind, k, feedback }))),
);

/** The largest element-wise difference between two lists. Missing entries count as 0. */
function difference(one: ArrayLike<number>, other: ArrayLike<number>): number {
  let largest = 0;
  for (let i = 0; i < Math.max(one.length, other.length); i++) {
    largest = Math.max(largest, Math.abs((one[i] ?? 0) - (other[i] ?? 0)));
  }
  return largest;
}

const sum = (values: Probabilities): number => values.reduce((total, value) => total + value, 0);

/** The p-value for two equally likely bins whose counts give this chi-square statistic. */
const two = (square: number): number =>
  chiSquare([100 + Math.sqrt(square * 50), 100 - Math.sqrt(square * 50)], [0.5, 0.5]);

describe('infectAndDieReach', () => {
  it('matches brute-force enumeration for up to five nodes', () => {
    for (let n = 2; n <= 5; n++) {
      for (let fanOut = 0; fanOut <= n; fanOut++) {
        const given = `n ${n} fan-out ${fanOut}`;
        const byHand = bruteForceReach(n, fanOut);
        expect(difference(infectAndDieReach({ n, fanOut, loss: 0 }).nodes, byHand), given).below(
          1e-12,
        );
        expect(difference(exactReachDistribution(n, fanOut), byHand), given).below(1e-12);
      }
    }
  });

  it('matches brute-force enumeration for up to four nodes under message loss', () => {
    for (let n = 2; n <= 4; n++) {
      for (let fanOut = 1; fanOut < n; fanOut++) {
        const byHand = bruteForceReach(n, fanOut, 0.3);
        expect(difference(infectAndDieReach({ n, fanOut, loss: 0.3 }).nodes, byHand)).below(1e-12);
        expect(difference(exactReachDistribution(n, fanOut, 3), byHand)).below(1e-12);
      }
    }
  });

  it('matches an independent derivation in exact arithmetic for up to 100 nodes', () => {
    for (const n of [5, 10, 20, 50, 100]) {
      for (let fanOut = 1; fanOut <= 7; fanOut++) {
        for (const lost of [0, 1, 3]) {
          const { nodes, all, coverage } = infectAndDieReach({ n, fanOut, loss: lost / 10 });
          const want = exactReachDistribution(n, fanOut, lost);
          const given = `n ${n} fan-out ${fanOut} loss ${lost / 10}`;
          expect(difference(nodes, want), given).below(1e-11);
          expect(all, given).closeTo(want[n]!, 1e-11);
          const mean = want.reduce((total, p, count) => total + p * count, 0);
          expect(coverage, given).closeTo(mean / n, 1e-11);
        }
      }
    }
  });

  it('matches the reference values for coverage and for the probability of reaching every node', () => {
    for (const [n, fanOut, coverage, all] of [
      [10, 3, 0.97405, 0.776452],
      [10, 4, 0.995345, 0.954765],
      [100, 7, 0.9993, 0.932546],
    ] as const) {
      const reach = infectAndDieReach({ n, fanOut, loss: 0 });
      expect(reach.coverage).closeTo(coverage, 1e-6);
      expect(reach.all).closeTo(all, 1e-6);
    }
    // In large networks, the coverage c satisfies c = 1 - e^(-fanOut * c), which gives 0.99908 for a fan-out of 7.
    expect(infectAndDieReach({ n: 2000, fanOut: 7, loss: 0 }).coverage).closeTo(0.99908, 2e-5);
  });
});

describe('roundsToInformAll', () => {
  for (const mode of MODES) {
    it(`matches brute-force enumeration for ${mode} gossip with up to five nodes`, () => {
      for (let n = 2; n <= 5; n++) {
        const byHand = bruteForceRounds(mode, n, 30);
        const chain = roundsToInformAll({ mode, n, loss: 0 }).slice(0, 31);
        expect(difference(chain, byHand), `n ${n}`).below(1e-12);
        expect(difference(exactRoundsDistribution(mode, n, 30), byHand), `n ${n}`).below(1e-12);
        const lossy = roundsToInformAll({ mode, n, loss: 0.2 }).slice(0, 31);
        expect(difference(lossy, bruteForceRounds(mode, n, 30, 0.2)), `n ${n}`).below(1e-12);
      }
    });

    it(`matches an exact inclusion-exclusion calculation for ${mode} gossip with up to 100 nodes`, () => {
      for (const n of [10, 20, 50, 100]) {
        const chain = roundsToInformAll({ mode, n, loss: 0 });
        expect(
          difference(chain.slice(0, 41), exactRoundsDistribution(mode, n, 40)),
          `n ${n}`,
        ).below(1e-11);
        expect(sum(chain)).closeTo(1, 1e-10);
      }
    });
  }

  it('matches the reference means, standard deviations, and quantiles', () => {
    for (const [mode, n, mean, sigma, median, last] of [
      ['push', 10, 6.0471, 1.269, 6, 10],
      ['push', 100, 12.3045, 1.332, 12, 16],
      ['pull', 10, 5.0634, 1.321, 5, 9],
      ['pull', 100, 9.7932, 1.366, 10, 14],
      ['push-pull', 10, 3.4605, 0.613, 3, 5],
      ['push-pull', 100, 6.5286, 0.57, 7, 8],
    ] as const) {
      const rounds = roundsToInformAll({ mode, n, loss: 0 });
      expect(meanOf(rounds)).closeTo(mean, 1e-4);
      expect(sigmaOf(rounds)).closeTo(sigma, 1e-3);
      expect(quantileOf(rounds, 0.5)).equal(median);
      expect(quantileOf(rounds, 0.99)).equal(last);
    }
  });

  it('has a mean that exceeds the asymptotic formula by at most 1.3 rounds', () => {
    for (const mode of MODES) {
      for (const n of [10, 100, 400]) {
        const short = meanOf(roundsToInformAll({ mode, n, loss: 0 })) - roundsFormula(mode, n);
        expect(short, `${mode} ${n}`).within(0, 1.3);
      }
    }
  });
});

describe('pushMongeringReach', () => {
  it('matches a Markov chain that models one message at a time', () => {
    for (const stop of STOPS) {
      for (const n of [2, 3, 10, 40]) {
        for (const loss of [0, 0.2]) {
          const given = `${JSON.stringify(stop)} n ${n} loss ${loss}`;
          const { nodes } = pushMongeringReach({ n, stop, loss });
          expect(difference(nodes, mongeringReachDistribution(n, stop, loss)), given).below(1e-10);
          expect(sum(nodes), given).closeTo(1, 1e-10);
        }
      }
    }
  });

  it('approaches the residue s = e^{-(k+1)(1-s)} with feedback (Demers et al. 1987, section 1.4)', () => {
    expect(asymptoticResidue(1)).closeTo(0.2032, 1e-4);
    expect(asymptoticResidue(2)).closeTo(0.0595, 1e-4);
    for (const kind of ['counter', 'coin'] as const) {
      for (const k of [1, 2, 3]) {
        const { coverage } = pushMongeringReach({
          n: 1000,
          stop: { kind, k, feedback: true },
          loss: 0,
        });
        expect(1 - coverage, `${kind} ${k}`).closeTo(asymptoticResidue(k), 2e-4);
      }
    }
  });

  it('matches the published residues for 1,000 nodes with the blind coin rule (Demers et al. 1987, table 2)', () => {
    for (const [k, missed] of [
      [1, 0.96],
      [2, 0.2],
      [3, 0.06],
    ] as const) {
      const stop = { kind: 'coin', k, feedback: false } as const;
      expect(1 - pushMongeringReach({ n: 1000, stop, loss: 0 }).coverage).closeTo(missed, 0.005);
    }
  });
});

describe('chiSquare and binomialTest', () => {
  it('return the p-values listed in standard statistical tables', () => {
    // Nine bins with 100 expected in each give 8 degrees of freedom, where the 5% critical value is 15.507.
    const expected = Array.from({ length: 9 }, () => 1 / 9);
    const counts = (off: number): number[] =>
      expected.map((_, index) => 100 + (index === 0 ? off : index === 1 ? -off : 0));
    expect(chiSquare(counts(0), expected)).closeTo(1, 1e-12);
    // If two bins are each off by d, the statistic is 2 d^2 / 100.
    expect(chiSquare(counts(Math.sqrt(15.507 * 50)), expected)).closeTo(0.05, 1e-5);
    // With one degree of freedom, the critical values are 3.841 at 5% and 15.137 at 0.01%.
    expect(two(3.8415)).closeTo(0.05, 1e-5);
    expect(two(15.137)).closeTo(1e-4, 1e-7);
    expect(chiSquare([10, 1], [1, 0])).equal(0);
    // Five heads in five flips has a two-sided p-value of 2/32.
    expect(binomialTest(5, 5, 0.5)).closeTo(2 / 32, 1e-12);
    expect(binomialTest(0, 10, 1)).equal(0);
  });
});

/** The standard deviation. */
function sigmaOf(distribution: Probabilities): number {
  const mean = meanOf(distribution);
  let variance = 0;
  for (let i = 0; i < distribution.length; i++) {
    variance += (i - mean) ** 2 * (distribution[i] ?? 0);
  }
  return Math.sqrt(variance);
}

/** The residue in the limit of many nodes: the smallest solution of s = e^{-(k+1)(1-s)}. */
function asymptoticResidue(k: number): number {
  let missed = 0;
  // Fixed-point iteration. Each step multiplies the error by (k + 1) s, which is at most 0.41, so 50 steps are enough.
  for (let step = 0; step < 50; step++) missed = Math.exp(-(k + 1) * (1 - missed));
  return missed;
}
