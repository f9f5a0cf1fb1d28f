/**
 * The proven convergence rate on a graph that tolerates f Byzantine nodes. The range of honest values might not shrink
 * in every round, but it shrinks by a factor of 1 - alpha^l / 2 in every block of l rounds.
 *
 * Proof: split the range [low, high] at its midpoint. Within l rounds, the nodes above the midpoint propagate to the
 * nodes below it, or vice versa (see `algorithms/topology/propagation.ts`). Assume the former. A node above the
 * midpoint gives its own value a weight of at least alpha. A node that receives f + 1 values of at least x drops only f
 * values on that side, so it keeps one of them, also with a weight of at least alpha. Every other value that it keeps
 * is at least low. So after l rounds, every node exceeds low by at least alpha^l times half the range, and high hasn't
 * increased.
 *
 * Source: Vaidya, Tseng, Liang 2012, lemma 5 and theorem 3, for IABC. The same argument applies to W-MSR, which
 * averages more values. The bound is usually far from tight, but it proves termination and limits the length of a run.
 */
import { sendersOf, type AgreementPlan } from '../plan.ts';
import {
  ONE,
  compare,
  fraction,
  sub,
  type Rational,
  rationalPower,
} from '../../../core/rational.ts';

/** In any `rounds` consecutive rounds, the range shrinks to at most `factor` times its size. */
export interface GraphRate {
  readonly rounds: number;
  readonly factor: Rational;
}

type GraphPlan = Pick<AgreementPlan, 'ids' | 'speaksTo' | 'rule' | 'f' | 'propagation'>;

/** Returns the proven rate for a run, or undefined if its graph doesn't tolerate f Byzantine nodes. */
export function provenGraphRate(plan: GraphPlan): GraphRate | undefined {
  const { ids, rule, f, propagation } = plan;
  if (propagation === undefined || rule === 'own') return undefined;
  const degree = Math.max(...ids.map((id) => sendersOf(id, plan).length));
  // The maximum number of values that a node averages. W-MSR might not drop any, while IABC drops 2f.
  const longest = degree + 1 - (rule === 'iabc' ? 2 * f : 0);
  const weight = fraction(1n, 2n * BigInt(longest) ** BigInt(propagation));
  return { rounds: propagation, factor: sub(ONE, weight) };
}

/**
 * Returns the number of rounds guaranteed to reduce `spread` to `epsilon`, or undefined if that exceeds `maxRounds`.
 * Exact powers of a factor near 1 have many digits, so we use binary search to compute as few powers as possible.
 */
export function roundsAtRate(
  { rounds, factor }: GraphRate,
  spread: Rational,
  epsilon: Rational,
  maxRounds: number,
): number | undefined {
  const reaches = (blocks: number): boolean => {
    const { n, d } = ratioAtRate({ rounds, factor }, blocks * rounds);
    return compare({ n: spread.n * n, d: spread.d * d }, epsilon) <= 0;
  };
  let [below, enough] = [-1, Math.floor(maxRounds / rounds)];
  if (!reaches(enough)) return undefined;
  while (enough - below > 1) {
    const middle = Math.floor((below + enough) / 2);
    if (reaches(middle)) enough = middle;
    else below = middle;
  }
  return enough * rounds;
}

/** Returns the largest possible ratio of the spread after `after` rounds to the initial spread, in lowest terms. */
export function ratioAtRate({ rounds, factor }: GraphRate, after: number): Rational {
  return rationalPower(factor, Math.floor(after / rounds));
}
