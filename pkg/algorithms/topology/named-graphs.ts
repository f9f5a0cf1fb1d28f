/**
 * Well-known graphs that are not random. Neighbours are ascending, and edges go both ways, except in `chord`.
 * `build.ts` checks the requirements on n and on the parameters.
 */
import { indicesBelow, undirectedGraph, type Graph } from './graph.ts';
import type { Edge } from './spec.ts';

/** A cycle through all nodes in order. */
export function ring(n: number): Graph {
  return undirectedGraph(n, path(0, n, n));
}

/** Node 0 is connected to all others. */
export function star(n: number): Graph {
  return undirectedGraph(n, spokes(n));
}

/** A star whose outer nodes form a ring. */
export function wheel(n: number): Graph {
  const rim = path(1, n, n).map(([from, to]): Edge => [from, to === 0 ? 1 : to]);
  return undirectedGraph(n, [...spokes(n), ...rim]);
}

/** A grid with rows of `columns` nodes, closed in both directions. */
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

/** Nodes are connected when their numbers differ in one bit. */
export function hypercube(n: number): Graph {
  return undirectedGraph(
    n,
    indicesBelow(n).flatMap((i) =>
      indicesBelow(Math.log2(n)).map((bit): Edge => [i, i ^ (1 << bit)]),
    ),
  );
}

/**
 * Node i sends to i + offset (modulo n) for each offset, in one direction. With the offsets 1 .. 2f + 1 it is
 * the chord network of Vaidya, Tseng, Liang 2012 (section on special networks).
 */
export function chord(n: number, offsets: readonly number[]): Graph {
  const away = new Set(offsets.map((offset) => offset % n));
  return indicesBelow(n).map((i) =>
    [...away].map((offset) => (i + offset) % n).toSorted((a, b) => a - b),
  );
}

/**
 * The first `size` nodes are connected to all nodes; the others are not connected to each other. This is the
 * core network of Vaidya, Tseng, Liang 2012. With `size` 2f + 1 and n > 3f it tolerates f Byzantine nodes
 * with the fewest edges known.
 */
export function core(n: number, size: number): Graph {
  return undirectedGraph(
    n,
    indicesBelow(size).flatMap((i) => indicesBelow(n).map((j): Edge => [i, j])),
  );
}

/** Each half of the nodes is a complete graph, and node i is connected to node i + n/2. */
export function twoCliques(n: number): Graph {
  const half = n / 2;
  const matching = indicesBelow(half).map((i): Edge => [i, i + half]);
  return undirectedGraph(n, [...clique(0, half), ...clique(half, n), ...matching]);
}

/** The first and the last `size` nodes are complete graphs, connected by a line of the nodes between them. */
export function barbell(n: number, size: number): Graph {
  return undirectedGraph(n, [
    ...clique(0, size),
    ...path(size - 1, n - size, n),
    ...clique(n - size, n),
  ]);
}

/** Connects each node of `from .. to - 1` to the next one, modulo n. */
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
