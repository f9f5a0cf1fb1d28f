/**
 * Convergence rates for gossip averaging (`averaging/averaging.ts`), assuming that every node always participates and
 * no messages are lost. The rate is the expected factor by which the sum of squares of (mass - weight * mean) shrinks
 * per cycle. The rate is exact in the limit of many nodes, and the true factor is smaller when there are few nodes.
 *
 * - Push-pull: E(2^-(1 + Poisson(1))) = 1 / (2 sqrt e) (M. Jelasity et al. 2005, section 3).
 * - Pairwise: each exchange removes a fraction 1/(n - 1), so 1/e remains after n exchanges (S. Boyd et al. 2006).
 * - Push-sum: 3 - 2 e^(1/4), derived from the protocol in D. Kempe et al. 2003 with nodes sending one at a time.
 */
import type { AveragingPlan, AveragingProtocol } from '../plan.ts';

const FACTORS: Readonly<Record<AveragingProtocol, number>> = {
  'push-pull': 1 / (2 * Math.sqrt(Math.E)),
  pairwise: 1 / Math.E,
  'push-sum': 3 - 2 * Math.exp(1 / 4),
};

/** Returns the expected factor by which the variance shrinks per cycle. */
export function expectedVarianceFactor(protocol: AveragingProtocol): number {
  return FACTORS[protocol];
}

/**
 * Returns an upper bound on the probability that the sum of squares, initially 1, is still above `square` after the
 * given number of cycles. This uses Markov's inequality, because only the mean is known.
 */
export function varianceTailBound(
  square: number,
  { protocol, cycles }: Pick<AveragingPlan, 'protocol' | 'cycles'>,
): number {
  return protocol === 'custom' ? 1 : Math.min(1, FACTORS[protocol] ** cycles / square);
}
