/**
 * The convergence rate of gossip averaging (`averaging/averaging.ts`) when all nodes take part all the time and
 * nothing is lost: the expected factor by which the sum of squares of mass - weight * mean falls in a cycle. It
 * is exact in the limit of many nodes; for few nodes the factor is smaller.
 *
 * Sources: push-pull E(2^-(1 + Poisson(1))) = 1 / (2 sqrt e), M. Jelasity et al. 2005, section 3; pairwise,
 * every exchange removes 1/(n - 1), so 1/e is left after n of them, S. Boyd et al. 2006; push-sum 3 - 2 e^(1/4),
 * from the protocol of D. Kempe et al. 2003 with nodes that send one after another.
 */
import type { AveragingProtocol } from '../plan.ts';

const FACTORS: Readonly<Record<AveragingProtocol, number>> = {
  'push-pull': 1 / (2 * Math.sqrt(Math.E)),
  pairwise: 1 / Math.E,
  'push-sum': 3 - 2 * Math.exp(1 / 4),
};

/** The expected factor by which the variance falls in a cycle. */
export function expectedVarianceFactor(protocol: AveragingProtocol): number {
  return FACTORS[protocol];
}

/**
 * An upper bound for the probability that the sum of squares, initially 1, is still above `square` after some
 * cycles. It uses Markov's inequality, as only the mean is known.
 */
export function varianceTailBound(
  square: number,
  { protocol, cycles }: { readonly protocol: AveragingProtocol; readonly cycles: number },
): number {
  return Math.min(1, FACTORS[protocol] ** cycles / square);
}
