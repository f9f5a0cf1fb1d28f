/** The `topology` fields: which nodes can send to which. */
import * as z from 'zod';
import {
  TOPOLOGIES,
  type ImperfectName,
  type TopologyName,
} from '../../../algorithms/topology/spec.ts';
import type { DeepReadonly } from './common.ts';
import { edgeFileSchemas } from './table-reference.ts';
import { NODES_MAX } from './nodes.ts';
import { nodeIdSchema, shareSchema } from './values.ts';
import { nodeId, type NodeId } from '../../../core/ids.ts';

const ID = '[A-Za-z][\\w-]{0,31}';

/** One edge, as text: `n1 > n2`, or `n1 <> n2` for both ways; arrows may be drawn as `->` and `<->`. */
const EDGE = new RegExp(`^\\s*(${ID}?)\\s*(<?)-?>\\s*(${ID})\\s*$`);

export const edgeSchema = z
  .union([
    z.string().regex(EDGE).overwrite(plainEdge),
    z.tuple([nodeIdSchema, nodeIdSchema]).transform(([from, to]) => `${from} > ${to}`),
  ])
  .meta({ title: 'an edge such as n1 > n2, or n1 <> n2 for both ways' });

function plainEdge(text: string): string {
  return text.replace(EDGE, '$1 $2> $3');
}

/** An entry in a list of edges. */
export interface NamedEdge {
  readonly from: NodeId;
  readonly to: NodeId;
  /** `<>`: the other way as well. */
  readonly both: boolean;
}

/** Reads a text of the form that the schema has accepted. */
export function edgeOf(text: string): NamedEdge {
  const [from = '', to = ''] = text.split(/<?>/).map((id) => id.trim());
  return { from: nodeId(from), to: nodeId(to), both: text.includes('<>') };
}

/** The edges of a list, each one way. */
export function directedEdges(texts: readonly string[]): readonly (readonly [NodeId, NodeId])[] {
  return texts
    .map(edgeOf)
    .flatMap(({ from, to, both }) => [[from, to] as const, ...(both ? [[to, from] as const] : [])]);
}

/** Most edges of a list. */
const EDGES_MAX = 100_000;

/** The value of `topology` for these edges, whose ends are places in `ids`. */
export function edgesField(
  edges: readonly { readonly from: number; readonly to: number; readonly both: boolean }[],
  ids: readonly string[],
): TopologyConfig {
  if (edges.length <= EDGES_MAX)
    return edges.map(({ from, to, both }) => `${ids[from]} ${both ? '<>' : '>'} ${ids[to]}`);
  return {
    kind: 'edges',
    packed: edges.map(({ from, to, both }) => `${from + 1}${both ? '-' : '>'}${to + 1}`).join(' '),
  };
}

const IMPERFECT = [
  'imperfect-grid',
  'imperfect-grid-3d',
  'imperfect-honeycomb',
] as const satisfies readonly ImperfectName[];

export function isImperfect(name: string): name is ImperfectName {
  return IMPERFECT.some((known) => known === name);
}

/** The topologies without parameters. */
const PLAIN = [
  'complete',
  'line',
  'ring',
  'star',
  'wheel',
  'grid',
  'grid-3d',
  'torus-3d',
  'honeycomb',
  'two-cliques',
  'hypercube',
  ...IMPERFECT,
] as const satisfies readonly TopologyName[];

const size = z.int().min(1).max(NODES_MAX);

const seedOfItsOwn = z.int().min(0).max(Number.MAX_SAFE_INTEGER);

const fixedSeed = seedOfItsOwn.default(1).meta({
  description: 'What the graph is drawn from; it does not change with the seed of the run.',
});

const seedOfRun = z
  .union([z.literal('run'), seedOfItsOwn])
  .default('run')
  .meta({
    title: 'run, or a number',
    description:
      'What the graph is drawn from. `run`: each run of a sweep has a graph of its own. A number: all have the same.',
  });

const degree = size.meta({ description: 'How many others each node speaks to.' });

const withParameters = <S extends z.ZodType>(seed: S) =>
  z.discriminatedUnion('kind', [
    z.strictObject({
      kind: kind('torus'),
      columns: size.meta({ description: 'Nodes in a row; it divides their number.' }),
    }),
    z.strictObject({
      kind: kind('tree'),
      k: size.meta({ description: 'Most children of a node.' }),
    }),
    z.strictObject({
      kind: kind('chord'),
      offsets: z.array(size).min(1).max(NODES_MAX).meta({
        description: 'How many places further the nodes are to which a node speaks.',
      }),
    }),
    z.strictObject({
      kind: kind('core'),
      size: size.meta({ description: 'Nodes in the middle: the first ones.' }),
    }),
    z.strictObject({
      kind: kind('barbell'),
      clique: size.meta({ description: 'Nodes of each of the two cliques.' }),
    }),
    z.strictObject({ kind: kind('random-regular'), degree, seed }),
    z.strictObject({
      kind: kind('erdos-renyi'),
      probability: shareSchema.meta({ description: 'Probability of each edge.' }),
      seed,
    }),
    z.strictObject({
      kind: kind('small-world'),
      degree,
      rewire: shareSchema.meta({ description: 'Probability that an edge leads elsewhere.' }),
      seed,
    }),
    z.strictObject({
      kind: kind('geometric'),
      radius: z.number().gt(0).max(2).meta({ description: 'How far a node reaches.' }),
      seed,
    }),
    z.strictObject({
      kind: kind('edges'),
      packed: z
        .string()
        .regex(/^[\d\s>-]+$/)
        .meta({
          title: 'a string',
          description: 'How the lab stores a large graph, by the places of nodes: `1-2 2>3`.',
        }),
    }),
    ...IMPERFECT.map((name) => z.strictObject({ kind: kind(name), seed })),
  ]);

const forms = <S extends z.ZodType>(seed: S) =>
  z.union([
    z.enum(PLAIN),
    withParameters(seed),
    z.array(edgeSchema).min(1).max(EDGES_MAX),
    ...edgeFileSchemas,
  ]);

const title =
  `one of ${PLAIN.join(', ')}, a mapping such as {kind: tree, k: 3}, a list of edges such as ` +
  '["n1 > n2", "n2 <> n3"], or a file such as edges.csv';

export const topologySchema = forms(fixedSeed)
  .default('complete')
  .meta({
    title,
    description:
      'Who speaks to whom, in sync-graph. The nodes take their places in the order of the file; random graphs have ' +
      'a `seed` of their own. ' +
      '`run --list topologies` explains each name.',
  });

/** For kinds in which each run may draw its own graph. */
export const drawnTopologySchema = forms(seedOfRun)
  .optional()
  .meta({
    title,
    description:
      'Who can speak to whom, in the same forms as `agreement.topology`. Random graphs differ from run to run, unless ' +
      'they have a `seed`. Default: all to all.',
  });

export type TopologyConfig = DeepReadonly<
  z.output<typeof topologySchema> | NonNullable<z.output<typeof drawnTopologySchema>>
>;

function kind<Name extends TopologyName>(name: Name): z.ZodLiteral<Name> {
  return z.literal(name).meta({ description: `\`${name}\`: ${TOPOLOGIES[name]}.` });
}
