/**
 * Computes the stable latencies that Jepsen's `set-full` would, without its pass over every value of every read. A node
 * responds in the step that it gets a request, so operations never overlap.
 */
import type { Json } from '../../core/json.ts';
import { groupBy } from '../../core/maps.ts';
import type { BroadcastHistory, CompletedBroadcast, CompletedRead } from './history.ts';

const NS_PER_MS = 1e6;

const ns = (ms = 0): number => Math.round(ms * NS_PER_MS);

/** For each value that the last read returned, the whole milliseconds from its broadcast until a read last missed it. */
export function stableLatencies(
  { nodes }: BroadcastHistory,
  counts: (value: Json) => boolean,
): readonly number[] {
  const operations = [...nodes.values()]
    .flatMap((node) => node.operations)
    .toSorted((a, b) => a.at - b.at);
  const reads = operations.filter((operation) => operation.f === 'read');
  const last = reads.at(-1);
  if (last === undefined) return [];
  const returned = new Set(last.values);
  const stable = operations
    .slice(0, operations.lastIndexOf(last))
    .filter((it): it is CompletedBroadcast => it.f === 'broadcast' && returned.has(it.value))
    .filter(({ value }) => counts(value));
  const missedAt = stable.map(({ at }) => at);
  for (const [values, sharing] of groupBy(reads, (read) => read.values)) {
    const lastMisses = lastMissesOf(values, sharing);
    const end = sharing.at(-1)?.at ?? 0;
    for (const [i, { value }] of stable.entries())
      missedAt[i] = Math.max(missedAt[i] ?? 0, lastMisses.get(value) ?? end);
  }
  return stable.map(({ at }, i) => Math.floor((ns(missedAt[i]) + 1 - ns(at)) / NS_PER_MS));
}

/** Returns when each of the values was last missed by these reads, which share them. That's 0 if it never was. */
function lastMissesOf(
  values: readonly Json[],
  reads: readonly CompletedRead[],
): ReadonlyMap<Json, number> {
  const misses = new Map<Json, number>();
  for (const [i, { length }] of reads.entries()) {
    const { length: from = 0, at = 0 } = reads[i - 1] ?? {};
    for (const value of values.slice(from, length)) misses.set(value, at);
  }
  return misses;
}
