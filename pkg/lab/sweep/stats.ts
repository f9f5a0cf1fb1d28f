/** The statistics of a figure over the runs of one combination: its mean with a confidence interval, and quantiles. */
import { intervalOfMean } from './intervals.ts';

export interface Summary {
  /** How many runs have a value. */
  readonly count: number;
  /** How many runs have no value, as they never reached the measured event. They rank above all values. */
  readonly missing: number;
  /** Null when runs are missing: the mean of the others alone would look better the more runs fail. */
  readonly mean: number | null;
  /** The 95 % interval of the mean; null if it cannot be estimated, as from a single value. */
  readonly low: number | null;
  readonly high: number | null;
  /** Quantiles of all runs; null where they lie among those that are missing. */
  readonly q05: number | null;
  readonly q25: number | null;
  readonly median: number | null;
  readonly q75: number | null;
  readonly q95: number | null;
  /** The mean of the runs that have a value, whether others are missing or not; null when none has. */
  readonly meanOfCounted: number | null;
}

/**
 * Summarizes values in any order.
 * @param missing How many runs have no value.
 * @returns undefined when there are no runs.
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
    // A quantity that is never negative cannot have a negative mean.
    low:
      interval === undefined ? null : Math.max((sorted[0] ?? 0) < 0 ? -Infinity : 0, interval[0]),
    high: interval?.[1] ?? null,
    q05: at(0.05),
    q25: at(0.25),
    median: at(0.5),
    q75: at(0.75),
    q95: at(0.95),
    meanOfCounted,
  };
}

export type RoundQuantiles = readonly [q05: number, median: number, q95: number];

/**
 * The quantiles of each round that at least half of the runs reached. A run that has ended keeps its last value:
 * without it, only the slow runs would be left.
 * @param runs The values of each run by round; none is empty.
 * @param share Replaces the half. With 0, the result is as long as the longest run.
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

/**
 * The mean, kept within the range of the values despite rounding.
 * @param values Not empty.
 */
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
 * A quantile by linear interpolation between order statistics: type 7 of Hyndman and Fan 1996, "Sample
 * quantiles in statistical packages"; the default of R and NumPy.
 * @param sorted Ascending, at least one value.
 * @param share From 0 (the smallest) to 1 (the largest).
 */
export function quantile(sorted: readonly number[], share: number): number {
  const at = share * (sorted.length - 1);
  const below = sorted[Math.floor(at)] ?? Number.NaN;
  const above = sorted[Math.ceil(at)] ?? Number.NaN;
  return below === above ? below : below + (above - below) * (at - Math.floor(at));
}
