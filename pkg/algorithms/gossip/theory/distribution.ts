/** Probability distributions over 0, 1, 2, ..., and their properties. */
import { itemAt } from '../../../core/item-at.ts';

/** Entry i is the probability of the value i. The sum is 1. */
export type Probabilities = Float64Array;

export function meanOf(distribution: Probabilities): number {
  let mean = 0;
  for (let i = 0; i < distribution.length; i++) mean += i * itemAt(distribution, i);
  return mean;
}

/** Returns the smallest value whose cumulative probability is at least `share`, which must be in (0, 1). */
export function quantileOf(distribution: Probabilities, share: number): number {
  let sum = 0;
  for (let i = 0; i < distribution.length; i++) {
    sum += itemAt(distribution, i);
    if (sum >= share) return i;
  }
  return distribution.length - 1;
}

/**
 * Returns an upper bound on the probability that the sum of `times` independent samples is at least as far from its
 * mean as `sum` is, in the same direction. We use the Chernoff bound: the minimum over t of M(t)^times e^(-t sum),
 * where M(t) is the mean of e^(t value). The bound holds for any distribution, however skewed. Source: H. Chernoff
 * 1952, "A measure of asymptotic efficiency for tests of a hypothesis based on the sum of observations".
 */
export function tailBound(distribution: Probabilities, times: number, sum: number): number {
  const target = sum / times;
  const values = [...distribution.keys()].filter((value) => itemAt(distribution, value) > 0);
  const [least, most] = [itemAt(values, 0), itemAt(values, values.length - 1)];
  // Allow for rounding error. The probabilities don't add up to exactly 1, so the mean isn't exact either.
  if (target < least - 1e-9 || target > most + 1e-9) return 0;
  const logAt = (t: number): number => times * logMoment(distribution, values, { t, target });
  // The function is convex in t. Its minimum is at t < 0 if the sum is below the mean, and at t > 0 otherwise.
  let [low, high] = target < meanOf(distribution) ? [-TILT_MAX, 0] : [0, TILT_MAX];
  for (let step = 0; step < 100; step++) {
    const [left, right] = [low + (high - low) / 3, high - (high - low) / 3];
    if (logAt(left) < logAt(right)) high = right;
    else low = left;
  }
  return Math.min(1, Math.exp(logAt((low + high) / 2)));
}

/** The largest |t| that `tailBound` tries. A larger |t| makes no difference when the values are at least 1 apart. */
const TILT_MAX = 100;

/** Computes the logarithm of the mean of e^(t (value - target)), avoiding overflow. */
function logMoment(
  distribution: Probabilities,
  values: readonly number[],
  { t, target }: { readonly t: number; readonly target: number },
): number {
  const largest = Math.max(
    t * (itemAt(values, 0) - target),
    t * (itemAt(values, values.length - 1) - target),
  );
  let sum = 0;
  for (const value of values) {
    sum += itemAt(distribution, value) * Math.exp(t * (value - target) - largest);
  }
  return largest + Math.log(sum);
}

export function addProbability(
  distribution: Probabilities,
  index: number,
  probability: number,
): void {
  distribution[index] = (distribution[index] ?? 0) + probability;
}

/**
 * Returns the binomial distribution for `trials` independent trials with the given success probability. It's computed
 * outward from the mode, so that only negligible terms underflow. O(trials).
 */
export function binomial(trials: number, probability: number): Probabilities {
  const result = new Float64Array(trials + 1);
  if (probability >= 1) {
    result[trials] = 1;
    return result;
  }
  const mode = Math.min(trials, Math.floor((trials + 1) * probability));
  const odds = probability / (1 - probability);
  result[mode] = 1;
  for (let i = mode; i < trials; i++) {
    result[i + 1] = ((result[i] ?? 0) * odds * (trials - i)) / (i + 1);
  }
  for (let i = mode; i > 0; i--) {
    result[i - 1] = ((result[i] ?? 0) * i) / (odds * (trials - i + 1));
  }
  const sum = result.reduce((total, value) => total + value, 0);
  return result.map((value) => value / sum);
}
