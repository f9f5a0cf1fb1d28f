/** Computes the gossip benchmarks' statistics from the members' delivery reports. */
import type { Report, Send } from './gossip-member.ts';

/** Schedules messages `first`, `first + 1`, and so on, one every `everyMs`, with the senders taking turns. */
export interface Schedule {
  readonly from: number;
  readonly everyMs: number;
  readonly first: number;
  readonly count: number;
  /** The number of senders, which are the members with the lowest indexes. */
  readonly origins: number;
}

/** Maps each member's index to the messages that it should send. */
export function sendsOf(schedule: Schedule): Map<number, Send[]> {
  const { from, everyMs, first, count, origins } = schedule;
  const sends = new Map<number, Send[]>();
  for (let i = 0; i < count; i++) {
    const list = sends.get(i % origins) ?? [];
    list.push({ k: first + i, at: from + i * everyMs });
    sends.set(i % origins, list);
  }
  return sends;
}

export interface Outcome {
  /**
   * For each message that reached every other member, the milliseconds from its scheduled send time to its last
   * delivery. That includes any lag at the sender.
   */
  readonly lastMs: readonly number[];
  /** The number of deliveries to members other than the sender, excluding duplicates. */
  readonly deliveries: number;
  /** The fraction of the expected deliveries that happened. */
  readonly coverage: number;
  /** The number of duplicate deliveries. */
  readonly doubled: number;
}

/** @param reports One report per member, in index order. */
export function outcomeOf(schedule: Schedule, reports: readonly Report[]): Outcome {
  const { from, everyMs, count } = schedule;
  const { arrivals, doubled } = arrivalsOf(schedule, reports);
  const complete = arrivals.flatMap((times, i) =>
    times.length === reports.length - 1 ? [{ i, last: Math.max(...times) }] : [],
  );
  const deliveries = arrivals.reduce((sum, times) => sum + times.length, 0);
  return {
    lastMs: complete.map(({ i, last }) => last - (from + i * everyMs)),
    deliveries,
    coverage: deliveries / (count * (reports.length - 1)),
    doubled,
  };
}

/** Collects each message's arrival times at members other than its sender, and counts duplicates. */
function arrivalsOf(
  { first, count, origins }: Schedule,
  reports: readonly Report[],
): { readonly arrivals: readonly (readonly number[])[]; readonly doubled: number } {
  const arrivals: number[][] = Array.from({ length: count }, () => []);
  let doubled = 0;
  reports.forEach(({ heard }, index) => {
    const had = new Set<number>();
    for (const [k, at] of heard) {
      const i = k - first;
      if (i < 0 || i >= count || i % origins === index) continue;
      if (had.has(k)) doubled += 1;
      else arrivals[i]?.push(at);
      had.add(k);
    }
  });
  return { arrivals, doubled };
}

/**
 * Returns the nearest-rank percentile: the smallest value with at least `percent`% of the values at or below it.
 * @param percent Greater than 0 and at most 100.
 * @returns NaN if there are no values.
 */
export function percentile(values: readonly number[], percent: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.ceil((percent / 100) * sorted.length) - 1] ?? Number.NaN;
}
