/**
 * Lays out an arbitrary graph so that distances in the figure approximate distances in the graph. Uses stress
 * majorization (Gansner, Koren, and North, "Graph Drawing by Stress Majorization", 2004, section 2.3).
 */
import type { Edge } from './spec.ts';
import { hopsFrom, undirectedGraph } from './graph.ts';

/** Coordinates relative to the top left corner of the figure. */
export type Position = readonly [x: number, y: number];

const SWEEPS = 80;

/** Computes a deterministic layout. This takes O(n³) time, so it's only suitable for a few hundred nodes. */
export function relax(start: readonly Position[], edges: readonly Edge[]): readonly Position[] {
  const hops = hopsBetween(start.length, edges);
  const places = [...start];
  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    for (const [i, [x, y]] of places.entries()) {
      let [sumX, sumY, weights] = [0, 0, 0];
      for (const [j, [u, v]] of places.entries()) {
        const wanted = hops[i]?.[j] ?? 0;
        if (wanted === 0) continue;
        const stretch = wanted / Math.max(1e-9, Math.sqrt((x - u) ** 2 + (y - v) ** 2));
        sumX += (u + stretch * (x - u)) / wanted ** 2;
        sumY += (v + stretch * (y - v)) / wanted ** 2;
        weights += 1 / wanted ** 2;
      }
      if (weights > 0) places[i] = [sumX / weights, sumY / weights];
    }
  }
  return places;
}

/** Returns all pairwise hop counts. A disconnected pair counts as one hop more than the largest finite distance. */
function hopsBetween(n: number, edges: readonly Edge[]): readonly (readonly number[])[] {
  const graph = undirectedGraph(n, edges);
  const distances = graph.map((_, from) => hopsFrom(graph, from));
  const far = 1 + Math.max(...distances.map((row) => Math.max(...row.filter(Number.isFinite))));
  return distances.map((row) => row.map((hops) => Math.min(hops, far)));
}
