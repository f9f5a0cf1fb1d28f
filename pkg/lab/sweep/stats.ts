/** Computes the mean, confidence interval, and quantiles of a metric across one combination's runs. */
import { intervalOfMean } from './intervals.ts';
import { itemAt } from '../../core/item-at.ts';

export interface Summary {
  /** The number of runs that have a value. */
  readonly count: number;
  /** The number of runs that have no value because the measured event never happened. These runs sort last. */
  readonly missing: number;
  /** The mean, or null if any run has no value. Skipping those runs would improve the mean as more runs failed. */
  readonly mean: number | null;
  /** The bounds of the mean's 95% confidence interval. Null if it can't be estimated, as with a single value. */
  readonly low: number | null;
  readonly high: number | null;
  /** Quantiles over all runs. A quantile is null if it falls among the missing values. */
  readonly q05: number | null;
  readonly q25: number | null;
  readonly median: number | null;
  readonly q75: number | null;
  readonly q95: number | null;
  /** The highest value, if any run has one. Sweeps from 0.14.0 and earlier lack it. */
  readonly max?: number;
  /** The mean over only the runs that have a value. Null if no run has one. */
  readonly meanOfCounted: number | null;
}

/**
 * Summarizes values, which don't have to be sorted.
 * @param missing The number of runs that have no value.
 * @returns undefined if there are no runs.
 */
export function summarize(values: readonly number[], missing = 0): Summary | undefined {
  if (values.length + missing === 0) return undefined;
  const sorted = values.toSorted((a, b) => a - b);
  const meanOfCounted = sorted.length === 0 ? null : mean(sorted);
  const interval =
    missing > 0 || meanOfCounted === null ? undefined : intervalOfMean(sorted, meanOfCounted);
  const all = [...sorted, ...Array.from({ length: missing }, () => Infinity)];
  const at = (share: number): number | null => finite(quantile(all, share));
  return {
    count: values.length,
    missing,
    mean: missing === 0 ? meanOfCounted : null,
    // If no value is negative, don't let the interval extend below 0.
    low:
      interval === undefined ? null : Math.max((sorted[0] ?? 0) < 0 ? -Infinity : 0, interval[0]),
    high: interval?.[1] ?? null,
    q05: at(0.05),
    q25: at(0.25),
    median: at(0.5),
    q75: at(0.75),
    q95: at(0.95),
    ...(sorted.length > 0 && { max: itemAt(sorted, sorted.length - 1) }),
    meanOfCounted,
  };
}

export type RoundQuantiles = readonly [q05: number, median: number, q95: number];

/**
 * Returns quantiles for each round that enough runs reached. A run that has ended carries its last value forward,
 * because otherwise later rounds would reflect only the slow runs.
 * @param runs Each run's values, by round. Every run must have at least one.
 * @param share The fraction of runs that must reach a round. With 0, the result is as long as the longest run.
 */
export function quantilesByRound(
  runs: readonly (readonly number[])[],
  share = 0.5,
): readonly RoundQuantiles[] {
  const lengths = runs.map(({ length }) => length).toSorted((a, b) => b - a);
  const length = lengths[Math.max(0, Math.ceil(runs.length * share) - 1)] ?? 0;
  return Array.from({ length }, (_, round) => {
    const sorted = runs.map((run) => run[round] ?? run.at(-1) ?? 0).toSorted((a, b) => a - b);
    const at = (level: number): number => Number(quantile(sorted, level).toPrecision(4));
    return [at(0.05), at(0.5), at(0.95)];
  });
}

function finite(value: number): number | null {
  return Number.isFinite(value) ? value : null;
}

/** Returns the mean of a nonempty list, clamped so that rounding errors can't push it outside the values' range. */
export function mean(values: readonly number[]): number {
  let [sum, least, most] = [0, Infinity, -Infinity];
  for (const value of values) {
    sum += value;
    least = Math.min(least, value);
    most = Math.max(most, value);
  }
  return Math.min(Math.max(sum / values.length, least), most);
}

/**
 * Computes a quantile by linear interpolation between order statistics. This is the default in R and NumPy, and is type
 * 7 in Hyndman and Fan 1996, "Sample quantiles in statistical packages".
 * @param sorted At least one value, in ascending order.
 * @param share From 0 (the minimum) to 1 (the maximum).
 */
export function quantile(sorted: readonly number[], share: number): number {
  const at = share * (sorted.length - 1);
  const below = sorted[Math.floor(at)] ?? Number.NaN;
  const above = sorted[Math.ceil(at)] ?? Number.NaN;
  return below === above ? below : below + (above - below) * (at - Math.floor(at));
}
