/**
 * The fast convergence algorithm (FCA). A value that's far from most of the others can't be honest, so it's replaced
 * with the mean of the acceptable values.
 *
 * In round r, every node knows a bound d_r on the distance between honest values. A received value is acceptable if at
 * least n - t received values, including itself, are within d_r of it. Missing and unacceptable values are replaced
 * with the mean of the acceptable values. The next value is the mean of all n values, which therefore equals the mean
 * of the acceptable values.
 *
 * Convergence: if n > 3t, then d_(r+1) = (2t / n) d_r. Any two honest nodes p and q receive the same honest values and
 * accept them all. Let x and y be the values that Byzantine node j sent to p and q (or their replacements).
 * - If both are acceptable, each is within d_r of at least n - 2t honest values. Since 2 (n - 2t) > n - t, some honest
 *   value is within d_r of both, so |x - y| <= 2 d_r.
 * - If y is acceptable and x was replaced, x is the mean of the values that p accepted. By the same argument, each of
 *   those values either shares a nearby honest value with y, or is itself honest and therefore within d_r of an honest
 *   value that's within d_r of y. So |x - y| <= 2 d_r.
 * - If both were replaced, |x - y| equals e, the difference between the next values of p and q.
 *
 * If `a` Byzantine nodes fall under the first two cases and `b` under the third, then n e <= 2 a d_r + b e. So
 * e <= 2 a d_r / (n - b), which is largest when a = t and b = 0, giving e <= (2t / n) d_r. The spread before round r is
 * therefore at most (2t / n)^r d_0. This bound is attained in every round if the Byzantine nodes stay on both sides of
 * a cluster of n - 2t correct values while the other t correct values are on one side of the cluster (see
 * `faults/adversaries/value-lies.ts`). However, the algorithm only guarantees that the spread is at most d_r, so a
 * round that starts with a smaller spread can increase the spread.
 *
 * Validity is weaker than in other algorithms. An acceptable Byzantine value is within d_r of honest values, but can be
 * outside their range. A mean of at least n - t + a values, of which a <= t are Byzantine, leaves the range of round r
 * by at most t d_r / n = d_(r+1) / 2. Summing this geometric series over all rounds shows that values leave the range
 * of the inputs by at most d_0 t / (n - 2t).
 *
 * With more than t Byzantine nodes, the algorithm degrades gracefully: for any t, values that are far from most of the
 * others are still excluded. If no value is acceptable, a node keeps its current value.
 *
 * The algorithm requires exact fractions, because rounding in the comparison with d_r could exclude an honest value.
 *
 * Source: S. Mahaney, F. Schneider, "Inexact agreement: accuracy, precision, and graceful degradation", PODC 1985.
 * The derivation above is our own.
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

/** Returns d_r, the bound on the distance between honest values in `round`, or 0 if the plan has no d_0. */
export function fcaSpreadBound(
  { delta, arithmetic, ids, f }: FcaParameters,
  round: number,
): Rational {
  const start = exactReader(arithmetic)(delta) ?? ZERO;
  const power = BigInt(round);
  return mul(start, fraction((2n * BigInt(f)) ** power, BigInt(ids.length) ** power));
}

/** Returns how far an honest value in any round can be outside the range of honest inputs. */
export function fcaInputMargin(plan: FcaParameters): Rational {
  const kept = plan.ids.length - 2 * plan.f;
  // No margin is proven outside the fault model, so we require strict validity.
  return kept <= 0 ? ZERO : mul(fcaSpreadBound(plan, 0), fraction(BigInt(plan.f), BigInt(kept)));
}

/** Returns t d_r / n, the farthest that the next round's honest values can be from the honest range of `round`. */
export function fcaRoundMargin(plan: FcaParameters, round: number): Rational {
  return mul(fcaSpreadBound(plan, round + 1), HALF);
}

/**
 * Returns the mean of the acceptable values, or `own` if there are none. O(m log m) for m values.
 * @param values The received values, starting with the node's own value.
 * @param options.near A value is acceptable if at least this many received values are within `bound` of it.
 */
export function meanOfAcceptable<V>(
  arithmetic: Arithmetic<V>,
  own: V,
  values: readonly V[],
  { near, bound }: { readonly near: number; readonly bound: Rational },
): V {
  const sorted = values.toSorted(arithmetic.compare);
  const exact = sorted.map(arithmetic.toExact);
  // Slide a window over the values that are within `bound`. Both ends only move forward.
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
