/**
 * FCA, the fast convergence algorithm: a value that is far from most others cannot be honest, and is replaced by
 * the mean of the acceptable values.
 *
 * In round r all nodes know a bound d_r on the distance between honest values. A received value is acceptable if
 * at least n - t received values, including itself, lie within d_r of it. Values that are not acceptable or are
 * missing are replaced by the mean of the acceptable ones. The next value is the mean of all n, which equals the
 * mean of the acceptable ones.
 *
 * Convergence, n > 3t: d_(r+1) = (2t / n) d_r. At any two honest nodes p and q, all honest values are
 * acceptable, and the same. Let x and y be the values that liar j sent to them (or their replacements).
 * - Both acceptable: each lies within d_r of at least n - 2t honest values. As 2 (n - 2t) > n - t, they share
 *   one of these, so |x - y| <= 2 d_r.
 * - y acceptable, and x replaced by the mean of the values that p accepted: in the same way, each of these
 *   values shares an honest value with y, or it is honest itself and so within d_r of one that is within d_r of
 *   y. So |x - y| <= 2 d_r.
 * - Both replaced: |x - y| is e, the difference between the two next values.
 *
 * With a liars of the first two kinds and b of the third, n e <= 2 a d_r + b e. So e <= 2 a d_r / (n - b), which
 * is largest for a = t, b = 0: e <= (2t / n) d_r. The spread before round r is therefore at most (2t / n)^r d_0.
 * This is attained in every round: the liars stay on both sides of a cluster of n - 2t correct values, and the
 * other t correct ones are on one side of it (`faults/adversaries/value-lies.ts`). But the algorithm bounds the
 * spread only through d_r: a round that begins with a smaller spread may widen it.
 *
 * Validity is weaker than in other algorithms: an acceptable lie is within d_r of honest values, but may be
 * outside their range. A mean with a <= t such values among at least n - t + a leaves the range of round r by at
 * most t d_r / n, which is d_(r+1) / 2. Over all rounds, values leave the range of the inputs by at most d_0
 * t / (n - 2t), the sum of this geometric series.
 *
 * With more than t liars the algorithm degrades gracefully: values far from most others are still excluded,
 * whatever t is. If no value is acceptable, a node keeps its own.
 *
 * Distances are compared with d_r exactly, as rounding could exclude an honest value. So the algorithm requires
 * fractions.
 *
 * Source: S. Mahaney, F. Schneider, "Inexact agreement: accuracy, precision, and graceful degradation", PODC
 * 1985. The derivation is ours.
 */
import type { Arithmetic } from './arithmetic.ts';
import type { AgreementPlan } from './plan.ts';
import {
  HALF,
  ZERO,
  add,
  compare,
  fraction,
  mul,
  sub,
  type Rational,
} from '../../core/rational.ts';
import { exactReader } from './spread.ts';

type FcaParameters = Pick<AgreementPlan, 'delta' | 'arithmetic' | 'ids' | 'f'>;

/** d_r: the largest distance between honest values of `round`. 0 when the plan has no d_0. */
export function fcaSpreadBound(
  { delta, arithmetic, ids, f }: FcaParameters,
  round: number,
): Rational {
  const start = exactReader(arithmetic)(delta) ?? ZERO;
  const power = BigInt(round);
  return mul(start, fraction((2n * BigInt(f)) ** power, BigInt(ids.length) ** power));
}

/** How far any later honest value may lie outside the range of the honest inputs. */
export function fcaInputMargin(plan: FcaParameters): Rational {
  const kept = plan.ids.length - 2 * plan.f;
  // Outside the model nothing is proven, so strict validity is required.
  return kept <= 0 ? ZERO : mul(fcaSpreadBound(plan, 0), fraction(BigInt(plan.f), BigInt(kept)));
}

/** How far the honest values of the next round may lie outside the range of those of `round`: t d_r / n. */
export function fcaRoundMargin(plan: FcaParameters, round: number): Rational {
  return mul(fcaSpreadBound(plan, round + 1), HALF);
}

/**
 * The next value: the mean of the acceptable values, or `own` if there are none. O(m log m) for m values.
 * @param values The received values, the node's own first.
 * @param options.near How many received values must lie within `bound` of an acceptable one.
 */
export function meanOfAcceptable<V>(
  arithmetic: Arithmetic<V>,
  own: V,
  values: readonly V[],
  { near, bound }: { readonly near: number; readonly bound: Rational },
): V {
  const sorted = values.toSorted(arithmetic.compare);
  const exact = sorted.map(arithmetic.toExact);
  // Both ends of the window of values within `bound` only move up.
  let low = 0;
  let high = 0;
  const acceptable = sorted.filter((_, index) => {
    const value = exact[index] ?? ZERO;
    while (compare(exact[low] ?? value, sub(value, bound)) < 0) low += 1;
    while (high < exact.length && compare(exact[high] ?? value, add(value, bound)) <= 0) high += 1;
    return high - low >= near;
  });
  return acceptable.length === 0 ? own : arithmetic.mean(acceptable);
}
