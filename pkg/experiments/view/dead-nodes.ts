/**
 * Tracks which nodes are dead during a run, for progress texts. Other nodes may report a death before the master
 * notices it.
 */
import { idOf, idsOf, objectOf } from '../../checkers/record-fields.ts';
import type { NodeId } from '../../core/ids.ts';
import type { TraceRecord } from '../../trace/record.ts';

const KILLING_FAULTS: readonly unknown[] = ['crash', 'restart'];

export class DeadNodes {
  readonly #dead = new Set<NodeId>();

  observe(record: TraceRecord): void {
    for (const id of killedBy(record)) this.#dead.add(id);
    const id = record.kind === 'back' ? idOf(record['id']) : undefined;
    if (id !== undefined) this.#dead.delete(id);
  }

  has(id: NodeId): boolean {
    return this.#dead.has(id);
  }
}

/** Whether a `fault` record is about the start or the end of a fault that kills processes. */
export function isKillRecord({ action }: TraceRecord): boolean {
  return KILLING_FAULTS.includes(objectOf(action)?.['kind']);
}

/** The nodes that are dead from this record on. */
function killedBy(record: TraceRecord): readonly NodeId[] {
  switch (record.kind) {
    case 'crash':
      return [record.node];
    case 'gone':
      return idsOf([record['id'] ?? null]) ?? [];
    case 'fault':
      return isKillRecord(record) && record['turn'] === 'begin'
        ? (idsOf(record['nodes']) ?? [])
        : [];
    default:
      return [];
  }
}

/**
 * The true time of each death, by its `gone` record. Over TCP that record is written up to half a second late, but the
 * node's own `crash` record or the schedule's `fault` record has the earlier time.
 */
export function deathTimes(records: readonly TraceRecord[]): ReadonlyMap<TraceRecord, number> {
  const times = new Map<TraceRecord, number>();
  const killed = new Map<NodeId, number>();
  /** A killed node may have taken further steps before the signal arrived. */
  const lastSeen = new Map<NodeId, number>();
  for (const record of records) {
    const { kind, node, at } = record;
    const id = idOf(record['id']);
    if (kind === 'back' && id !== undefined) killed.delete(id);
    if (kind !== 'counts') lastSeen.set(node, at);
    if (kind !== 'gone') {
      for (const each of killedBy(record)) if (!killed.has(each)) killed.set(each, at);
    } else if (id !== undefined) {
      const happened = Math.max(killed.get(id) ?? at, lastSeen.get(id) ?? 0);
      times.set(record, Math.min(at, happened));
    }
  }
  return times;
}
