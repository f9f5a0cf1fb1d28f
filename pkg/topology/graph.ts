/** Directed graphs on the nodes 0..n-1, as adjacency lists: how to build them, and their degrees and distances. */

/** `graph[i]` lists the nodes to which i sends, in the order given by the generator. */
export type Graph = readonly (readonly number[])[];

/** For each node, the nodes that send to it, ascending. O(n + edges). */
export function inNeighbours(graph: Graph): Graph {
  const into: number[][] = graph.map(() => []);
  for (const [from, neighbours] of graph.entries()) {
    for (const to of neighbours) into[to]?.push(from);
  }
  return into;
}
