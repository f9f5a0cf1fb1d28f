/** The contraction factor of algorithms whose worst case is the same in every round. */
import { selectedCount } from '../multiset.ts';
import { isAverage, type RuleName } from '../plan.ts';
import { ONE, fraction, type Rational } from '../rational.ts';

const HALF = fraction(1n, 2n);

/**
 * The factor of an algorithm whose worst case is the same in every round. It follows from two numbers: after
 * trimming, two nodes average `kept` values each, which differ in at most `differing` of them.
 * - mean: differing/kept; select: one of c(kept, differing) selected values differs.
 * - midpoint: 1/2, as some value is common to both.
 * - median: 1, except 1/2 when `kept` is even and one value differs. In that case the numbers of values above
 *   any threshold differ by at most 1, but moving both middle values across it takes 2.
 * - the neighbour rules: 1.
 */
export function steadyFactor(rule: RuleName, kept: number, differing: number): Rational {
  if (!isAverage(rule)) return ONE;
  return {
    mean: fraction(BigInt(differing), BigInt(kept)),
    midpoint: HALF,
    select: fraction(1n, BigInt(selectedCount(kept, differing))),
    median: kept % 2 === 0 && differing === 1 ? HALF : ONE,
  }[rule];
}
