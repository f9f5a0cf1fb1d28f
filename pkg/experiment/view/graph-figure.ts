/** The picture of the graph on which a run took place. */
import { count } from '../../core/wording.ts';
import type { NodeId } from '../../core/ids.ts';
import type { GraphFigure } from '../../report/page.ts';
import { layoutOf } from '../../algorithms/topology/layout.ts';
import type { TopologySpec } from '../../algorithms/topology/spec.ts';

/** More edges would blur into a grey disc. */
const EDGES_MAX = 1000;

const STATES = {
  alive: { text: 'ran to the end', shape: 'dot', role: 'correct' },
  origin: { text: 'began the rumor', shape: 'diamond', role: 'chosen' },
  heard: { text: 'heard it', shape: 'dot', role: 'correct' },
  ignorant: { text: 'never heard it', shape: 'cross', role: 'faulty' },
  liar: { text: 'lied', shape: 'diamond', role: 'faulty' },
  dead: { text: 'crashed', shape: 'cross', role: 'crashed' },
} as const;

interface GraphView {
  readonly stateOf: (id: NodeId) => keyof typeof STATES;
  /** Edges to highlight, and the sentence that says what they mean. */
  readonly used?: { readonly edges: GraphFigure['used']; readonly meaning: string };
}

/** @returns nothing if all nodes are neighbours, or if the graph is too large to draw. */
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
      title: `The graph has ${count(ids.length, 'node')} and ${count(edges.length, 'pair')} of neighbours`,
      caption: `A line joins two neighbours, whatever the direction of their edge.${used?.meaning ?? ''}`,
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
