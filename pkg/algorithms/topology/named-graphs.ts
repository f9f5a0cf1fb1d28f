/**
 * Well-known deterministic graphs. Neighbor lists are sorted, and all the graphs are undirected except `chord`.
 * `build.ts` validates n and the parameters.
 */
import { indicesBelow, undirectedGraph, type Graph } from './graph.ts';
import type { Edge } from './spec.ts';

/** A cycle through all nodes in order. */
export function ring(n: number): Graph {
  return undirectedGraph(n, path(0, n, n));
}

/** Node 0 is connected to every other node. */
export function star(n: number): Graph {
  return undirectedGraph(n, spokes(n));
}

/** A star whose outer nodes form a ring. */
export function wheel(n: number): Graph {
  const rim = path(1, n, n).map(([from, to]): Edge => [from, to === 0 ? 1 : to]);
  return undirectedGraph(n, [...spokes(n), ...rim]);
}

/** A grid with `columns` nodes per row that wraps around in both directions. */
export function torus(n: number, columns: number): Graph {
  const edges = indicesBelow(n).flatMap((i): readonly Edge[] => {
    const column = i % columns;
    return [
      [i, i - column + ((column + 1) % columns)],
      [i, (i + columns) % n],
    ];
  });
  return undirectedGraph(n, edges);
}

/** Two nodes are connected if their indices differ in exactly one bit. */
export function hypercube(n: number): Graph {
  return undirectedGraph(
    n,
    indicesBelow(n).flatMap((i) =>
      indicesBelow(Math.log2(n)).map((bit): Edge => [i, i ^ (1 << bit)]),
    ),
  );
}

/**
 * A directed graph in which node i sends to i + offset (modulo n) for each offset. With offsets 1 .. 2f + 1, this is
 * the chord network from Vaidya, Tseng, Liang 2012 (in the section on special networks).
 */
export function chord(n: number, offsets: readonly number[]): Graph {
  const away = new Set(offsets.map((offset) => offset % n));
  return indicesBelow(n).map((i) =>
    [...away].map((offset) => (i + offset) % n).toSorted((a, b) => a - b),
  );
}

/**
 * The core network from Vaidya, Tseng, Liang 2012. The first `size` nodes are connected to every node, and the rest
 * aren't connected to each other. With `size` 2f + 1 and n > 3f, it has the fewest edges of any graph known to tolerate
 * f Byzantine nodes.
 */
export function core(n: number, size: number): Graph {
  return undirectedGraph(
    n,
    indicesBelow(size).flatMap((i) => indicesBelow(n).map((j): Edge => [i, j])),
  );
}

/** Each half of the nodes forms a clique, and node i is connected to node i + n/2. */
export function twoCliques(n: number): Graph {
  const half = n / 2;
  const matching = indicesBelow(half).map((i): Edge => [i, i + half]);
  return undirectedGraph(n, [...clique(0, half), ...clique(half, n), ...matching]);
}

/** The first and last `size` nodes form two cliques, which are joined by a path through the remaining nodes. */
export function barbell(n: number, size: number): Graph {
  return undirectedGraph(n, [
    ...clique(0, size),
    ...path(size - 1, n - size, n),
    ...clique(n - size, n),
  ]);
}

/** Connects each node in `from .. to - 1` to the next node, modulo n. */
function path(from: number, to: number, n: number): readonly Edge[] {
  return indicesBelow(to - from).map((i) => [from + i, (from + i + 1) % n]);
}

function spokes(n: number): readonly Edge[] {
  return indicesBelow(n).map((i) => [0, i]);
}

function clique(from: number, to: number): readonly Edge[] {
  const members = indicesBelow(to - from).map((i) => from + i);
  return members.flatMap((i) => members.map((j): Edge => [i, j]));
}
