/** The topologies that the `broadcast` workload suggests to nodes. Source: Maelstrom, `workload/broadcast.clj`. */
import { grid, line, completeGraph, tree } from '../../../algorithms/topology/maelstrom-graphs.ts';
import type { Graph } from '../../../algorithms/topology/graph.ts';
import type { MaelstromTopology } from '../settings.ts';

const GRAPHS: Readonly<Record<MaelstromTopology, (n: number) => Graph>> = {
  line,
  grid,
  total: completeGraph,
  tree: (n) => tree(n, 2),
  tree2: (n) => tree(n, 2),
  tree3: (n) => tree(n, 3),
  tree4: (n) => tree(n, 4),
};

/** Returns each node's neighbors in the format of a `topology` request. */
export function namedTopology(
  name: MaelstromTopology,
  nodes: readonly string[],
): Readonly<Record<string, readonly string[]>> {
  const graph = GRAPHS[name](nodes.length);
  const entries = nodes.map(
    (node, i) => [node, (graph[i] ?? []).map((j) => nodes[j] ?? '')] as const,
  );
  // Maelstrom builds a line topology from its edges, so a node with no edges is omitted.
  const mentioned = name === 'line' ? entries.filter(([, list]) => list.length > 0) : entries;
  return Object.fromEntries(mentioned);
}
