/** Builds small traces one record at a time. */
import { nodeId } from '../../../pkg/core/ids.ts';
import type { Json, JsonObject } from '../../../pkg/core/json.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';

/** A trace builder that numbers each node's records from 0. */
export class Trace {
  readonly records: TraceRecord[] = [];
  readonly #seq = new Map<string, number>();

  add(node: string, kind: string, fields: JsonObject = {}, at = 0): this {
    const seq = this.#seq.get(node) ?? 0;
    this.#seq.set(node, seq + 1);
    this.records.push({ ...fields, node: nodeId(node), seq, at, kind });
    return this;
  }

  /** Adds a round in which the given nodes hold these values. */
  round(round: number, values: Readonly<Record<string, Json>>): this {
    for (const [node, value] of Object.entries(values)) {
      this.add(node, 'round', { round, value, heard: [] });
    }
    return this;
  }
}

/** Builds a fault action of this kind with all its required fields, as it appears in a `fault` record. */
export function actionOf(kind: string): JsonObject {
  const sizes: Readonly<Record<string, JsonObject>> = {
    partition: { direction: 'both' },
    cut: { edges: [['n1', 'n2']], seed: 1 },
    loss: { share: 1 },
    duplicate: { share: 1 },
    reorder: { share: 1 },
    delay: { ms: 100 },
  };
  return { kind, ...sizes[kind] };
}

/** Returns the fields of an `average` record for a node that hasn't exchanged anything. */
export function averageOf(cycle: number, value: number): JsonObject {
  return { cycle, value, mass: value, weight: 1, sentMass: 0, receivedMass: 0 };
}
