/**
 * The dependencies between transactions, with reasons: Adya's direct serialization graph, extended by the
 * orders of processes and of real time (A. Adya, "Weak Consistency", 1999, section 3.1).
 */
import type { BigJson } from '../../../json.ts';

/**
 * The relation of an edge from T1 to T2. `ww`: T2 overwrote what T1 wrote. `wr`: T2 read what T1 wrote. `rw`:
 * T2 overwrote what T1 read. `process`: the same process ran T1 first. `realtime`: T1 ended before T2 began.
 */
export type Relation = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';

/** The relation of an edge, and the versions that cause it. `process` and `realtime` edges have no versions. */
export interface EdgeReason {
  readonly relation: Relation;
  readonly key?: BigJson;
  /** The version that T1 wrote or read; null: the initial one. */
  readonly value?: BigJson;
  /** The version that T2 wrote, for `ww` and `rw`. */
  readonly next?: BigJson;
}

/** The edges from each node, by target node and relation. Only the first reason is stored. */
export class DependencyGraph {
  readonly #edges: Map<number, Map<Relation, EdgeReason>>[];

  /** @param size The number of nodes, which are 0 to size - 1. */
  constructor(size: number) {
    this.#edges = Array.from({ length: size }, () => new Map());
  }

  get size(): number {
    return this.#edges.length;
  }

  /** Adds an edge. Edges from a node to itself are ignored. */
  link(from: number, to: number, reason: EdgeReason): void {
    if (from === to) return;
    const out = this.#edges[from];
    const reasons = out?.get(to) ?? new Map<Relation, EdgeReason>();
    if (!reasons.has(reason.relation)) reasons.set(reason.relation, reason);
    out?.set(to, reasons);
  }

  /** The direct successors of a node, with all reasons. */
  edgesFrom(node: number): ReadonlyMap<number, ReadonlyMap<Relation, EdgeReason>> {
    return this.#edges[node] ?? new Map();
  }
}
