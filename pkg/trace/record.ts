/**
 * The trace format, version 1: one JSON object per line. Checks, results, and views are computed only from the trace.
 *
 * For each node, `seq` counts up from 0 without gaps, and `at` never decreases. `at` is in milliseconds since the start
 * of the run (wall-clock time over TCP, and virtual time in the simulator).
 *
 * `facts.ts` declares the additional fields for each kind of record.
 */
import type { JsonObject } from '../core/json.ts';
import type { NodeId } from '../core/ids.ts';

export const TRACE_VERSION = 1;

/**
 * `off` writes nothing to disk, `sums` records totals across all nodes, `facts` records everything except messages, and
 * `full` records everything.
 */
export type TraceLevel = 'off' | 'sums' | 'facts' | 'full';

export type TraceRecord = JsonObject & {
  readonly node: NodeId;
  readonly seq: number;
  readonly at: number;
  readonly kind: string;
};

/**
 * Sorts records by time. The sort is stable, so causes stay before their effects. Each node's records also keep their
 * order: if a restarted process's clock is behind, its timestamps are clamped to the node's previous timestamp.
 */
export function sortRecords(records: readonly TraceRecord[]): TraceRecord[] {
  const latest = new Map<NodeId, number>();
  return records
    .map((record) => {
      const at = Math.max(record.at, latest.get(record.node) ?? -Infinity);
      latest.set(record.node, at);
      return at === record.at ? record : { ...record, at };
    })
    .toSorted((a, b) => rankOf(a) - rankOf(b) || a.at - b.at);
}

/** The `run` record comes first and the `end` record last, regardless of their timestamps. */
function rankOf({ kind }: TraceRecord): number {
  return kind === 'run' ? 0 : kind === 'end' ? 2 : 1;
}

/** Returns a streaming filter for trace records. It renumbers `seq` so that omitted records don't look like gaps. */
export function recordFilter(
  isLeftOut: (record: TraceRecord) => boolean,
): (record: TraceRecord) => readonly TraceRecord[] {
  const leftOut = new Map<NodeId, number>();
  return (record) => {
    const before = leftOut.get(record.node) ?? 0;
    if (!isLeftOut(record))
      return [before === 0 ? record : { ...record, seq: record.seq - before }];
    leftOut.set(record.node, before + 1);
    return [];
  };
}
