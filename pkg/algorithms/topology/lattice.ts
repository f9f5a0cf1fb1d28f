/** Builds multidimensional grids and honeycombs in O(n). The graphs are undirected, with sorted neighbor lists. */
import { undirectedGraph, type Graph } from './graph.ts';
import type { Edge } from './spec.ts';

/** Returns the smallest side length of a grid that can hold n nodes. */
export function sideOf(n: number, dimensions: number): number {
  let side = Math.max(1, Math.floor(n ** (1 / dimensions)));
  while (side ** dimensions < n) side += 1;
  return side;
}

/** A grid with equal sides in any number of dimensions, filled row by row. The last layer can be incomplete. */
export function gridGraph(n: number, dimensions: number): Graph {
  return undirectedGraph(n, boxEdges(n, dimensions));
}

function* boxEdges(n: number, dimensions: number): Generator<Edge, void> {
  const side = sideOf(n, dimensions);
  for (let i = 0; i < n; i++) {
    for (let axis = 0, step = 1; axis < dimensions; axis++, step *= side) {
      const isLast = Math.floor(i / step) % side === side - 1;
      if (!isLast && i + step < n) yield [i, i + step];
    }
  }
}

/** A full cubic grid that wraps around in all three dimensions. */
export function cubicTorus(n: number): Graph {
  const side = sideOf(n, 3);
  const edges = function* (): Generator<Edge, void> {
    for (let i = 0; i < n; i++) {
      for (const step of [1, side, side * side]) {
        const isLast = Math.floor(i / step) % side === side - 1;
        yield [i, isLast ? i - (side - 1) * step : i + step];
      }
    }
  };
  return undirectedGraph(n, edges());
}

/** A hexagonal lattice laid out like a brick wall, where every second node in a row has an edge to the next row. */
export function honeycomb(n: number): Graph {
  const side = sideOf(n, 2);
  const edges = function* (): Generator<Edge, void> {
    for (let i = 0; i < n; i++) {
      const [row, column] = [Math.floor(i / side), i % side];
      if (column + 1 < side && i + 1 < n) yield [i, i + 1];
      if ((row + column) % 2 === 0 && i + side < n) yield [i, i + side];
    }
  };
  return undirectedGraph(n, edges());
}
