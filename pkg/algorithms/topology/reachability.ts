/** Reachability in directed graphs. */
import { inNeighbours, type Graph } from './graph.ts';

type Component = readonly [first: number, ...others: number[]];

/**
 * Returns the strongly connected components that have no incoming edges. In an undirected graph, these are simply the
 * connected components. O(n + edges).
 * @param among The nodes to consider. Any other nodes must have no edges.
 */
export function connectedComponents(graph: Graph, among: readonly number[]): readonly Component[] {
  // A root outside the source components is reachable from a later root. Searching the roots again in reverse order
  // therefore keeps only the roots that are in source components.
  const roots = searchFromEach(graph, among).map(([first]) => first);
  const sources = searchFromEach(graph, roots.toReversed()).map(([first]) => first);
  return searchFromEach(inNeighbours(graph), sources.toReversed());
}

/** Searches from each root in turn. Each result lists the root, then the nodes that no earlier search reached. */
export function searchFromEach(graph: Graph, roots: readonly number[]): readonly Component[] {
  const parts: Component[] = [];
  const seen = new Uint8Array(graph.length);
  for (const root of roots) {
    if (seen[root] === 1) continue;
    const part: [number, ...number[]] = [root];
    seen[root] = 1;
    for (const node of part) {
      for (const next of graph[node] ?? []) {
        if (seen[next] === 1) continue;
        seen[next] = 1;
        part.push(next);
      }
    }
    parts.push(part);
  }
  return parts;
}

/**
 * Finds the nodes that are reachable from a set of nodes. O(n + edges).
 * @param passes Whether an edge can be used.
 * @returns an array with 1 for each node that's in `from` or reachable from it, and 0 for the rest.
 */
export function reachableFrom(
  graph: Graph,
  from: Iterable<number>,
  passes: (from: number, to: number) => boolean,
): Uint8Array {
  const reached = new Uint8Array(graph.length);
  const queue = [...from];
  for (const node of queue) reached[node] = 1;
  for (const node of queue) {
    for (const next of graph[node] ?? []) {
      if (reached[next] === 1 || !passes(node, next)) continue;
      reached[next] = 1;
      queue.push(next);
    }
  }
  return reached;
}
