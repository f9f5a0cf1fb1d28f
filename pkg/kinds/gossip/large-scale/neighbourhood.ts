/** Stores every node's peer list in one flat array, by node number. The lists match those of `neighbourhoodOf`. */
import type { PeerList } from '../../../algorithms/gossip/fan-out.ts';
import type { Graph } from '../../../algorithms/topology/graph.ts';
import type { NodeId } from '../../../core/ids.ts';
import { addressOf } from '../../../sim/cycles.ts';
import { numberedId, ordinal } from '../../../sim/directory.ts';
import type { LargeScaleCursor } from '../../../user-code/large-scale-node.ts';

/** Node i's row runs from `starts[i]` up to but not including `starts[i + 1]`. Its first entry is i itself. */
export interface FlatGraph {
  readonly starts: Int32Array;
  readonly rows: Int32Array;
}

export function flatten(graph: Graph | undefined): FlatGraph | undefined {
  if (graph === undefined) return undefined;
  const starts = new Int32Array(graph.length + 1);
  const rows = new Int32Array(graph.reduce((sum, { length }) => sum + 1 + length, 0));
  let at = 0;
  for (const [node, neighbours] of graph.entries()) {
    rows[at++] = node;
    for (const other of neighbours) rows[at++] = other;
    starts[node + 1] = at;
  }
  return { starts, rows };
}

/** The node that's currently taking a step, and its peers. */
export class Neighbourhood implements LargeScaleCursor, PeerList {
  number = 0;
  readonly count: number;
  /** Undefined for a complete graph. */
  readonly #graph: FlatGraph | undefined;
  readonly #ids: readonly NodeId[];
  readonly #addressOf: (number: number) => NodeId;

  /** @param byNumber Whether to address nodes by number. Must be false for user code, which might inspect node IDs. */
  constructor(graph: FlatGraph | undefined, ids: readonly NodeId[], byNumber: boolean) {
    this.#addressOf = byNumber ? addressOf : numberedId;
    this.count = ids.length;
    this.#graph = graph;
    this.#ids = ids;
  }

  get self(): NodeId {
    return this.#addressOf(this.number);
  }

  get origin(): string {
    return this.#ids[this.number] ?? '';
  }

  get length(): number {
    if (this.#graph === undefined) return this.count;
    const { starts } = this.#graph;
    return (starts[this.number + 1] ?? 0) - (starts[this.number] ?? 0);
  }

  at(index: number): NodeId {
    if (this.#graph === undefined) return this.#addressOf(index);
    const { starts, rows } = this.#graph;
    return this.#addressOf(rows[(starts[this.number] ?? 0) + index] ?? 0);
  }

  numberOf(id: unknown): number | undefined {
    const k = typeof id === 'string' ? ordinal(id) : -1;
    return k >= 1 && k <= this.count ? k - 1 : undefined;
  }

  isPeer(id: unknown): id is NodeId {
    const number = this.numberOf(id);
    if (number === undefined || number === this.number) return false;
    return this.#row?.includes(number) ?? true;
  }

  neighbours(): NodeId[] | undefined {
    const row = this.#row;
    return row && Array.from(row, this.#addressOf);
  }

  get #row(): Int32Array | undefined {
    const { starts = [], rows } = this.#graph ?? {};
    return rows?.subarray((starts[this.number] ?? 0) + 1, starts[this.number + 1]);
  }
}
