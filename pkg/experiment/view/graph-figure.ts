/** Draws a run's network topology. */
import { count } from '../../core/wording.ts';
import type { NodeId } from '../../core/ids.ts';
import type { GraphFigure } from '../../report/page.ts';
import { layoutOf } from '../../algorithms/topology/layout.ts';
import type { TopologySpec } from '../../algorithms/topology/spec.ts';

/** The maximum number of edges to draw. Any more would blur into a gray disk. */
const EDGES_MAX = 1000;

const STATES = {
  alive: { text: 'survived', shape: 'dot', role: 'correct' },
  origin: { text: 'started the rumor', shape: 'diamond', role: 'chosen' },
  heard: { text: 'heard the rumor', shape: 'dot', role: 'correct' },
  ignorant: { text: 'never heard the rumor', shape: 'cross', role: 'faulty' },
  liar: { text: 'Byzantine', shape: 'diamond', role: 'faulty' },
  dead: { text: 'crashed', shape: 'cross', role: 'crashed' },
} as const;

interface GraphView {
  readonly stateOf: (id: NodeId) => keyof typeof STATES;
  /** Edges to highlight, and a caption sentence that explains them. */
  readonly used?: { readonly edges: GraphFigure['used']; readonly meaning: string };
}

/** @returns an empty list if the graph is complete or too large to draw. */
export function graphFigures(
  topology: TopologySpec | undefined,
  ids: readonly NodeId[],
  { stateOf, used }: GraphView,
): readonly GraphFigure[] {
  if (topology === undefined || topology.kind === 'complete') return [];
  const layout = layoutOf(topology, ids.length);
  if (layout === undefined || layout.edges.length > EDGES_MAX) return [];
  const { places, edges, gap } = layout;
  const nodes = ids.map((id, i) => {
    const [x, y] = places[i] ?? [0, 0];
    return {
      id,
      at: [rounded(x), rounded(y)] as const,
      state: Object.keys(STATES).indexOf(stateOf(id)),
    };
  });
  return [
    {
      kind: 'graph',
      title: `Topology with ${count(ids.length, 'node')} and ${count(edges.length, 'link')}`,
      caption: `Each line connects two neighbors, regardless of edge direction.${used?.meaning ?? ''}`,
      nodes,
      states: Object.values(STATES),
      edges,
      used: used?.edges ?? [],
      gap: rounded(gap),
    },
  ];
}

function rounded(share: number): number {
  return Number(share.toFixed(3));
}
