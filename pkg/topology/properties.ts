/** Properties of any graph that are quick to compute: degrees and distances. */
import { inNeighbours, type Graph } from './graph.ts';

/** The smallest number of in-neighbours of any node; 0 for the empty graph. */
export function leastInDegree(graph: Graph): number {
  return graph.length === 0 ? 0 : Math.min(...inNeighbours(graph).map(({ length }) => length));
}

/**
 * The longest of all shortest paths between two nodes. Infinity when some node cannot reach another, so it
 * also tells whether the graph is strongly connected. O(n (n + edges)).
 */
export function diameter(graph: Graph): number {
  return Math.max(0, ...graph.map((_, from) => Math.max(...distancesFrom(graph, from))));
}

/**
 * The number of steps from one node to each other, by breadth-first search; Infinity where there is no path.
 */
function distancesFrom(graph: Graph, from: number): readonly number[] {
  const distances = graph.map((_, i) => (i === from ? 0 : Infinity));
  const queue = [from];
  for (const i of queue) {
    for (const j of graph[i] ?? []) {
      if (distances[j] !== Infinity) continue;
      distances[j] = (distances[i] ?? 0) + 1;
      queue.push(j);
    }
  }
  return distances;
}
