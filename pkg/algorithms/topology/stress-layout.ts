/**
 * Places the nodes of any graph so that their distances in the picture resemble those in the graph: stress
 * majorization (Gansner, Koren and North, "Graph Drawing by Stress Majorization", 2004, section 2.3).
 */
import type { Edge } from './spec.ts';

/** Measured from the top left corner. */
export type Position = readonly [x: number, y: number];

const SWEEPS = 80;

/** O(n³), for at most a few hundred nodes. The same input gives the same picture. */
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

/** Nodes without a path between them count as one hop further apart than any others. */
function hopsBetween(n: number, edges: readonly Edge[]): readonly (readonly number[])[] {
  const neighbours = Array.from({ length: n }, (): number[] => []);
  for (const [from, to] of edges) {
    neighbours[from]?.push(to);
    neighbours[to]?.push(from);
  }
  const reached = neighbours.map((_, source) => {
    const hops = new Map([[source, 0]]);
    for (const [node, distance] of hops)
      for (const next of neighbours[node] ?? []) if (!hops.has(next)) hops.set(next, distance + 1);
    return hops;
  });
  const far = 1 + Math.max(...reached.map((hops) => Math.max(...hops.values())));
  return reached.map((hops) => neighbours.map((_, node) => hops.get(node) ?? far));
}
