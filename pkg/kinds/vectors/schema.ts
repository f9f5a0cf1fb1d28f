/** The schema of a vectors experiment. Its `vectors` section gives the points and how the nodes agree on them. */
import * as z from 'zod';
import {
  commonFields,
  commonSections,
  type DeepReadonly,
} from '../../experiment/schema/sections/common.ts';
import { vectorsFaultsSchema } from '../../experiment/schema/sections/faults.ts';
import { networkSchema } from '../../experiment/schema/sections/network.ts';
import { noInputsNodesSchema, NODES_MAX } from '../../experiment/schema/sections/nodes.ts';
import { traceSchema } from '../../experiment/schema/sections/run.ts';
import { sweepSchema } from '../../experiment/schema/sections/sweep.ts';
import { DIMENSIONS } from '../../algorithms/vectors/point.ts';
import { VECTOR_RULE_NAMES } from '../../algorithms/vectors/rules.ts';
import {
  outsideModelSchema,
  positiveValueSchema,
  valueSchema,
} from '../../experiment/schema/sections/values.ts';

/** The limit on rounds: an exact coordinate grows by one bit per round. */
const ROUNDS_MAX = 2000;

const point = z.array(valueSchema).min(DIMENSIONS.min).max(DIMENSIONS.max);

const uniform = z.strictObject({
  dimension: z.int().min(DIMENSIONS.min).max(DIMENSIONS.max),
  min: z.number(),
  max: z.number(),
});

const vectorsSchema = z
  .strictObject({
    inputs: z.union([z.array(point).min(1).max(NODES_MAX), z.strictObject({ uniform })]).meta({
      title: 'a list of points such as [0, 1/2], one per node, or {uniform: {dimension, min, max}}',
      description:
        'The point that each node starts with, of 2 to 4 coordinates. All is computed in exact fractions.',
    }),
    rule: z
      .enum(VECTOR_RULE_NAMES)
      .default('mid-extremes')
      .meta({
        description:
          'How a node computes its next point ([more](theory.md#vectors)). `mid-extremes`: the ' +
          'middle of the two that are farthest apart (sqrt(7/8) of the diameter a round, in ' +
          'the hull of the inputs). `coordinate-wise`: the midpoint of each coordinate (1/2 ' +
          'of the diagonal of the box a round, but only in the box around the inputs). Where ' +
          'nodes may lie: `trimmed-midpoint`: the same without the f lowest and the f ' +
          'highest, n > 5f; `safe-area`: `mid-extremes` of points in which two groups of ' +
          'those heard meet, whoever lies (in the hull, f = 1, n > d + 4 with d coordinates, ' +
          'on a grid of steps at most epsilon / 256).',
      }),
    validity: z
      .enum(['hull', 'box'])
      .default('hull')
      .meta({
        description:
          'Where all points must stay: `hull`: in the convex hull of the inputs; `box`: weaker, in the ' +
          'smallest box around them.',
      }),
    f: z
      .int()
      .min(0)
      .max(NODES_MAX)
      .meta({
        description:
          'At most this many nodes may crash or lie. How many nodes are needed depends on the ' +
          'rule: more than 2f if nobody lies.',
      }),
    epsilon: positiveValueSchema.default(0.001).meta({
      description: 'Decisions must lie at most this far apart (Euclidean distance).',
    }),
    maxRounds: z.int().min(1).max(ROUNDS_MAX).default(200).meta({
      description: 'The experiment is refused when the proven factor needs more rounds than this.',
      unit: 'rounds',
    }),
    outsideModel: outsideModelSchema,
  })
  .meta({ description: 'On what points the nodes agree, and how.' });

export const VECTORS_DOC = 'nodes agree on a point of 2 to 4 coordinates, approximately';

export const vectorsExperimentSchema = z.strictObject({
  ...commonFields('vectors', VECTORS_DOC),
  nodes: noInputsNodesSchema,
  vectors: vectorsSchema,
  network: networkSchema,
  trace: traceSchema,
  faults: vectorsFaultsSchema,
  ...commonSections,
  sweep: sweepSchema,
});

export type VectorsExperiment = DeepReadonly<z.output<typeof vectorsExperimentSchema>>;
export type VectorsConfig = VectorsExperiment & { readonly name: string };
