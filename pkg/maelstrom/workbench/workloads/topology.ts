/** The topologies that the workload `broadcast` proposes to the nodes. Source: Maelstrom, `workload/broadcast.clj`. */
import { grid, line, completeGraph, tree } from '../../../algorithms/topology/maelstrom-graphs.ts';
import type { Graph } from '../../../algorithms/topology/graph.ts';
import type { MaelstromTopology } from '../settings.ts';

/** The neighbours by node, in the form of a `topology` request. */
export function namedTopology(
  name: MaelstromTopology,
  nodes: readonly string[],
): Readonly<Record<string, readonly string[]>> {
  const graph = graphOf(name, nodes.length);
  const entries = nodes.map(
    (node, i) => [node, (graph[i] ?? []).map((j) => nodes[j] ?? '')] as const,
  );
  // Maelstrom builds a line from its links, so a node without links is not mentioned.
  const mentioned = name === 'line' ? entries.filter(([, list]) => list.length > 0) : entries;
  return Object.fromEntries(mentioned);
}

function graphOf(name: MaelstromTopology, n: number): Graph {
  switch (name) {
    case 'line':
      return line(n);
    case 'grid':
      return grid(n);
    case 'total':
      return completeGraph(n);
    case 'tree':
    case 'tree2':
      return tree(n, 2);
    case 'tree3':
      return tree(n, 3);
    case 'tree4':
      return tree(n, 4);
  }
}
