/**
 * The dependencies between transactions and the reason for each. This is Adya's direct serialization graph (A. Adya,
 * "Weak Consistency", 1999, section 3.1), extended with process-order and real-time edges.
 */
import type { BigJson } from '../../../json.ts';

/**
 * The type of an edge from T1 to T2:
 * - `ww`: T2 overwrote a value that T1 wrote.
 * - `wr`: T2 read a value that T1 wrote.
 * - `rw`: T2 overwrote a value that T1 read.
 * - `process`: the same process ran T1 and then T2.
 * - `realtime`: T1 completed before T2 started.
 */
export type Relation = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';

/** An edge's relation and the versions that caused it. `process` and `realtime` edges have no versions. */
export interface EdgeReason {
  readonly relation: Relation;
  readonly key?: BigJson;
  /** The version that T1, the edge's source transaction, wrote or read. Null means the initial version. */
  readonly value?: BigJson;
  /** The version that T2 wrote, for `ww` and `rw`. */
  readonly next?: BigJson;
}

/** Stores each node's outgoing edges by target and relation, keeping only the first reason for each edge. */
export class DependencyGraph {
  readonly #edges: Map<number, Map<Relation, EdgeReason>>[];

  /** @param size The number of nodes. They're numbered from 0 to size - 1. */
  constructor(size: number) {
    this.#edges = Array.from({ length: size }, () => new Map());
  }

  get size(): number {
    return this.#edges.length;
  }

  /** Adds an edge. Self-loops are ignored. */
  link(from: number, to: number, reason: EdgeReason): void {
    if (from === to) return;
    const out = this.#edges[from];
    const reasons = out?.get(to) ?? new Map<Relation, EdgeReason>();
    if (!reasons.has(reason.relation)) reasons.set(reason.relation, reason);
    out?.set(to, reasons);
  }

  /** Returns a node's immediate successors, along with the reasons for each edge. */
  edgesFrom(node: number): ReadonlyMap<number, ReadonlyMap<Relation, EdgeReason>> {
    return this.#edges[node] ?? new Map();
  }
}
