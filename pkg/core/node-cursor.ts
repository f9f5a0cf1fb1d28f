/**
 * Lets a single process object simulate many nodes, one at a time. Per-node state is stored in columns (a struct of
 * arrays), and the `NodeCursor` selects the current row. Columns are contiguous in memory. With a million separate
 * objects, each nested object would cause a cache miss. A real node is the special case with one row.
 */
import type { NodeId } from './ids.ts';

export interface NodeCursor {
  /** The number of nodes. */
  readonly count: number;
  /** The index of the node that is taking a step. */
  readonly number: number;
  readonly self: NodeId;
  /** See `GossipOptions.origin`. */
  readonly origin: string;
}

/** Returns the node's `cursor`, or a single-node default. */
export function nodeCursorOf(
  node: Pick<NodeCursor, 'self' | 'origin'> & { readonly cursor?: NodeCursor | undefined },
): NodeCursor {
  return node.cursor ?? { count: 1, number: 0, self: node.self, origin: node.origin };
}

/** The `NodeCursor` of a process that represents a single node. */
export const SINGLE_NODE: Pick<NodeCursor, 'count' | 'number'> = { count: 1, number: 0 };

/** Creates a preallocated, filled array. This is ten times faster than `Array.from`. */
export function column<T>(length: number, initial: T): T[] {
  // oxlint-disable-next-line unicorn/no-new-array -- See above.
  return new Array<T>(length).fill(initial);
}
