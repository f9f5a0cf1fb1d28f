/**
 * Records of large states travel and are stored as changes, or a state that grows would cost the square of its steps.
 * Such a record has `patch`, a JSON Patch, and `base`, the `seq` of the node's previous record of that kind. Readers get
 * whole records back.
 */
import { applyPatch, diff } from '../core/json-patch.ts';
import type { Json } from '../core/json.ts';
import type { TraceRecord } from './record.ts';

/** By kind of record: the field that may be large. */
const FIELDS: ReadonlyMap<string, string> = new Map([
  ['state', 'state'],
  ['save', 'value'],
]);

/** A value with fewer parts is always whole, as it is easier to read. */
const PARTS_MIN = 500;

/** One end of a stream of records, which either shortens or restores them. The records of a node come in order. */
export class RecordPatches {
  /** By kind and node. */
  readonly #latest = new Map<string, { readonly seq: number; readonly value: Json }>();

  shorten(record: TraceRecord): TraceRecord {
    const field = FIELDS.get(record.kind);
    if (field === undefined) return record;
    const { node, seq, at, kind, [field]: value, ...rest } = record;
    if (value === undefined) return record;
    const base = this.#latest.get(`${kind} ${node}`);
    this.#latest.set(`${kind} ${node}`, { seq, value });
    if (base === undefined || partsLeft(value, PARTS_MIN) > 0) return record;
    return { node, seq, at, kind, base: base.seq, patch: diff(base.value, value), ...rest };
  }

  /** A patch whose base is missing stays as it is, so that checks find the record damaged. */
  restore(record: TraceRecord): TraceRecord {
    const field = FIELDS.get(record.kind);
    if (field === undefined) return record;
    const { node, seq, at, kind, base, patch, ...rest } = record;
    const latest = this.#latest.get(`${kind} ${node}`);
    const isPatch = patch !== undefined && latest !== undefined && latest.seq === base;
    const value = isPatch ? applyPatch(latest.value, patch) : record[field];
    if (value === undefined) return record;
    this.#latest.set(`${kind} ${node}`, { seq, value });
    return isPatch ? { node, seq, at, kind, [field]: value, ...rest } : record;
  }
}

/** Counts the parts of a value down from `budget`, and stops at 0. */
function partsLeft(value: Json, budget: number): number {
  let left = budget - 1;
  if (typeof value !== 'object' || value === null) return left;
  for (const part of Array.isArray(value) ? value : Object.values(value)) {
    if (left <= 0) break;
    left = partsLeft(part, left);
  }
  return left;
}
