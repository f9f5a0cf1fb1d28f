/**
 * The topologies by name, with a line of help for each. To add one, extend `TopologySpec`, add a line here
 * and a case in `build.ts`; the compiler names the places.
 */

/**
 * A topology with its parameters. The number of nodes is given when it is built. Random topologies have a
 * seed of their own, so that runs with other seeds use the same graph, and results about it hold for all of
 * them.
 */
export type TopologySpec =
  | { readonly kind: 'complete' | 'line' | 'ring' | 'star' | 'wheel' | 'grid' }
  | { readonly kind: 'two-cliques' | 'hypercube' | 'grid-3d' | 'torus-3d' | 'honeycomb' }
  | { readonly kind: ImperfectName; readonly seed: number }
  | { readonly kind: 'torus'; readonly columns: number }
  | { readonly kind: 'tree'; readonly k: number }
  | { readonly kind: 'chord'; readonly offsets: readonly number[] }
  | { readonly kind: 'core'; readonly size: number }
  | { readonly kind: 'barbell'; readonly clique: number }
  | { readonly kind: 'random-regular'; readonly degree: number; readonly seed: number }
  | { readonly kind: 'erdos-renyi'; readonly probability: number; readonly seed: number }
  | {
      readonly kind: 'small-world';
      readonly degree: number;
      readonly rewire: number;
      readonly seed: number;
    }
  | { readonly kind: 'geometric'; readonly radius: number; readonly seed: number }
  | { readonly kind: 'edges'; readonly edges: readonly Edge[] };

/** Lattices in which each node has one more edge, to a random node. */
export type ImperfectName = 'imperfect-grid' | 'imperfect-grid-3d' | 'imperfect-honeycomb';

/** Node `from` sends to node `to`. Both are positions among the nodes, from 0. */
export type Edge = readonly [from: number, to: number];

export type TopologyName = TopologySpec['kind'];

/**
 * A description of each topology, for help texts and generated documents. Edges go both ways unless stated
 * otherwise.
 */
export const TOPOLOGIES: Readonly<Record<TopologyName, string>> = {
  complete: 'every node speaks to every other node',
  line: 'each node with the one before and the one after it',
  ring: 'a line whose ends speak to each other',
  star: 'the first node with all others',
  wheel: 'the first node with all others, which form a ring',
  grid: 'a square grid',
  'grid-3d': 'a cubic grid',
  'torus-3d': 'a cubic grid whose opposite faces touch',
  honeycomb: 'hexagons side by side',
  'imperfect-grid': 'a square grid in which each node also speaks to a random other one',
  'imperfect-grid-3d': 'the same with a cubic grid',
  'imperfect-honeycomb': 'the same with hexagons',
  'two-cliques': 'two complete halves; each node also speaks to its counterpart in the other half',
  hypercube: 'nodes whose numbers from 0 differ in one binary digit; their number is a power of 2',
  torus: 'a grid of full rows, `columns` wide, whose opposite borders touch',
  tree: 'a tree in which each node has up to `k` children',
  chord: 'a circle; each node sends only to those that are `offsets` places after it',
  core: '`size` nodes in the middle speak to all others, which speak only to these',
  barbell: 'two cliques of `clique` nodes at the ends of a line of the others',
  'random-regular': 'each node speaks to `degree` others, chosen at random',
  'erdos-renyi': 'each pair of nodes speaks with `probability`',
  'small-world':
    'a ring in which each node speaks to its `degree` nearest; each edge is moved with ' +
    'probability `rewire`',
  geometric:
    'nodes at random places of a square with side 1; each speaks to all within the distance `radius`',
  edges: 'the edges of a list: `n1 > n2` one way, `n1 <> n2` both ways',
};
