/** The order of the records in a trace. */
import type { TraceRecord } from './record.ts';

/**
 * Sorts records by time. The sort is stable, so that causes stay before their effects: a node is not dead before it
 * starts.
 */
export function sortRecords(records: readonly TraceRecord[]): TraceRecord[] {
  const ordered = records.toSorted((a, b) => a.at - b.at);
  return [0, 1, 2].flatMap((rank) => ordered.filter((r) => rankOf(r) === rank));
}

/** The `run` record comes first and the `end` record last, whatever the clocks of the hosts say. */
function rankOf({ kind }: TraceRecord): number {
  return kind === 'run' ? 0 : kind === 'end' ? 2 : 1;
}
