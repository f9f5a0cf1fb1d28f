/** Computes the node positions and edges needed to draw a small graph. */
import { buildTopology } from './build.ts';
import { sideOf } from './lattice.ts';
import type { Edge, TopologyName, TopologySpec } from './spec.ts';
import { relax, type Position } from './stress-layout.ts';

export interface Layout {
  /** The position of each node. The layout is centered in the unit square. */
  readonly places: readonly Position[];
  /** One entry per pair of neighbors, regardless of edge direction. */
  readonly edges: readonly Edge[];
  /** The distance between the two closest nodes, capped at 1. */
  readonly gap: number;
}

/** A figure with more nodes than this would be unreadable. */
const NODES_MAX = 200;

/** Lays out a topology that has passed `topologyProblem`. Returns undefined if there are too many nodes. */
export function layoutOf(spec: TopologySpec, n: number): Layout | undefined {
  if (n > NODES_MAX) return undefined;
  const shape: Shape =
    spec.kind === 'torus' ? (i) => inRows(i, spec.columns) : (SHAPES[spec.kind] ?? circle);
  const graph = buildTopology(spec, n);

  const neighbourSets = graph.map((neighbours) => new Set(neighbours));
  const edges = graph.flatMap((neighbours, from) =>
    neighbours
      .filter((to) => from < to || neighbourSets[to]?.has(from) !== true)
      .map((to): Edge => [from, to]),
  );
  const start = graph.map((_, i) => shape(i, n));
  const places = fitToUnitSquare(IRREGULAR.has(spec.kind) ? relax(start, edges) : start);
  const gaps = places.map(([x, y], i) =>
    Math.min(...places.slice(0, i).map(([u, v]) => Math.hypot(x - u, y - v))),
  );
  return { places, edges, gap: Math.min(1, ...gaps) };
}

/** A circular layout would hide the structure of these graphs, so we position their nodes with `relax`. */
const IRREGULAR: ReadonlySet<TopologyName> = new Set([
  'edges',
  'geometric',
  'erdos-renyi',
  'preferential-attachment',
  'barbell',
  'tree',
]);

/** Returns the position of node i out of n, at an arbitrary scale. */
type Shape = (i: number, n: number) => Position;

const SHAPES: Readonly<Partial<Record<TopologyName, Shape>>> = {
  line: snake,
  grid: square,
  'imperfect-grid': square,
  honeycomb: square,
  'imperfect-honeycomb': square,
  'grid-3d': layers,
  'imperfect-grid-3d': layers,
  'torus-3d': layers,
};

function inRows(i: number, columns: number): Position {
  return [i % columns, Math.floor(i / columns)];
}

function square(i: number, n: number): Position {
  return inRows(i, sideOf(n, 2));
}

function snake(i: number, n: number): Position {
  const [x, y] = square(i, n);
  return [y % 2 === 0 ? x : sideOf(n, 2) - 1 - x, y];
}

/** Stacks a cube's layers vertically. Each row is offset so that edges between layers don't pass through nodes. */
function layers(i: number, n: number): Position {
  const side = sideOf(n, 3);
  const [within, layer] = inRows(i, side * side);
  const [column, row] = inRows(within, side);
  return [1.5 * (column * side - row), layer * (side + 3) + row];
}

function circle(i: number, n: number): Position {
  const angle = (2 * Math.PI * i) / n;
  return [Math.sin(angle), -Math.cos(angle)];
}

/** Scales and centers positions to fit the unit square. */
function fitToUnitSquare(places: readonly Position[]): readonly Position[] {
  const [xs, ys] = [places.map(([x]) => x), places.map(([, y]) => y)];
  const [left, right] = [Math.min(...xs), Math.max(...xs)];
  const [top, bottom] = [Math.min(...ys), Math.max(...ys)];
  const side = Math.max(right - left, bottom - top, 1);
  return places.map(([x, y]) => [
    0.5 + (x - (left + right) / 2) / side,
    0.5 + (y - (top + bottom) / 2) / side,
  ]);
}
