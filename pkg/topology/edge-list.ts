/** Graphs from lists of edges. Duplicate edges count once, and edges from a node to itself are ignored. */
import type { Graph } from './graph.ts';
import type { Edge } from './spec.ts';

/**
 * The directed graph on n nodes with these edges. Duplicates count once, and loops are ignored. Neighbours are
 * ascending. O(n + edges).
 */
export function directed(n: number, edges: Iterable<Edge>): Graph {
  const neighbours = Array.from({ length: n }, (): number[] => []);
  for (const [from, to] of edges) if (from !== to) neighbours[from]?.push(to);
  return neighbours.map(sorted);
}

/** Like `directedGraph`, with every edge in both directions. */
export function undirected(n: number, edges: Iterable<Edge>): Graph {
  const neighbours = Array.from({ length: n }, (): number[] => []);
  for (const [from, to] of edges) {
    if (from === to) continue;
    neighbours[from]?.push(to);
    neighbours[to]?.push(from);
  }
  return neighbours.map(sorted);
}

/** Each number once, ascending. */
function sorted(numbers: readonly number[]): readonly number[] {
  const all = numbers.toSorted((a, b) => a - b);
  const doubles = all.some((number, i) => number === all[i - 1]);
  return doubles ? all.filter((number, i) => number !== all[i - 1]) : all;
}
