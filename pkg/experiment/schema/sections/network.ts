/** The section `network`: what the links do to messages, and the limits on them. */
import * as z from 'zod';
import type { DeepReadonly } from './common.ts';
import { matrixSchemas } from './table-reference.ts';
import { NODES_MAX } from './nodes.ts';
import { millisSchema, nodeIdSchema, shareSchema } from './values.ts';
import { LATENCY_MS } from '../../../sim/latency.ts';

const delaysOfRegion = z
  .array(millisSchema)
  .min(1)
  .max(NODES_MAX)
  .meta({ title: 'a list of delays, one to each region' });

const regional = z.strictObject({
  regions: z.union([z.record(z.string(), delaysOfRegion), ...matrixSchemas]).meta({
    title: 'a list of delays for each region, or {file: latencies.csv}',
    description:
      'Delays between regions. `{eu: [1, 40], us: [45, 1]}`: a message takes 40 ms from eu to us, and 45 ms back. A ' +
      'file holds a [square matrix](data-files.md#matrices).',
    unit: 'ms',
  }),
  jitter: shareSchema
    .default(0)
    .meta({ description: 'Up to this share of the delay is added at random.' }),
  nodes: z.record(nodeIdSchema, z.string()).optional().meta({
    title: 'regions by node: {n1: eu, n2: us}',
    description:
      'The region of each node. By default, a node is in the region that has its name, and other nodes are assigned round-robin.',
  }),
});

const delayMs = z
  .union([
    millisSchema,
    z.strictObject({ min: millisSchema, max: millisSchema }),
    z.strictObject({ mean: millisSchema }),
    regional,
  ])
  .prefault(0)
  .meta({
    title:
      'a number from 0 (always the same), {min, max} (uniform), {mean} (exponential) or {regions} (by sender and receiver)',
    description:
      'Delay of every message, in addition to that of the link (`latencyMs`). Exponential ones have no upper bound.',
    unit: 'ms',
  });

/** How long messages take, in ms: constant, uniform, exponential, or by the regions of sender and receiver. */
export type DelayMs = DeepReadonly<z.output<typeof delayMs>>;

/** Delays by region. */
export type RegionalMs = Extract<DelayMs, { readonly regions: unknown }>;

const links = z.strictObject({
  delayMs,
  latencyMs: millisSchema.optional().meta({
    description: `In the simulator: each link adds from 0 to this much to every message, at random. Default: ${LATENCY_MS}.`,
    unit: 'ms',
  }),
  loss: z
    .number()
    .min(0)
    .lt(1)
    .default(0)
    .meta({
      description:
        'Share of messages that the lab drops. In agreement nodes then ask again after `resendMs`, ' +
        'and synchronous models do not allow it.',
    }),
  duplicate: shareSchema.default(0).meta({
    description: 'Share of messages that arrive twice.',
  }),
  reorder: shareSchema.default(0).meta({
    description:
      'Share of messages that are held back, so that later ones overtake them. Others do so only where `delayMs` is random.',
  }),
  clockDrift: z
    .number()
    .min(0)
    .max(0.5)
    .default(0)
    .meta({
      description:
        'In the simulator: by what share the clocks of the nodes are fast or slow at most, ' +
        'chosen at random for each node.',
    }),
  frameBytesMax: z
    .int()
    .min(1024)
    .max(2 ** 30)
    .default(16 * 2 ** 20)
    .meta({
      description: 'Largest message between nodes. Exact fractions of many rounds need room.',
      unit: 'bytes',
    }),
  queueBytesMax: z
    .int()
    .min(1024)
    .max(2 ** 32)
    .default(64 * 2 ** 20)
    .meta({
      description:
        'How much may wait for one peer, such as a paused one; at least `frameBytesMax`. Beyond ' +
        'that, a run over TCP ends as `unknown`.',
      unit: 'bytes',
    }),
});

const about = { description: 'What links do to messages, and their limits.' };

/** For agreement, with the timeouts of its nodes. */
export const agreementNetworkSchema = links
  .extend({
    roundMs: millisSchema
      .gt(0)
      .default(1000)
      .meta({
        description:
          'Synchronous models: longest duration of a round. At least 3 times the longest delay, as ' +
          'nodes begin a round at different times; larger is safer and costs time only when a node ' +
          'is silent.',
        unit: 'ms',
      }),
    resendMs: millisSchema
      .gt(0)
      .default(200)
      .meta({
        description:
          'With `loss` above 0, or a loss or partition in `faults.schedule`: a node that made no ' +
          'progress for this long asks again. Smaller recovers sooner and sends more.',
        unit: 'ms',
      }),
  })
  .prefault({})
  .meta(about);

/** The algorithms of agreement do not rely on the order of messages; programs may. */
export const networkSchema = links
  .extend({
    ordered: z
      .boolean()
      .default(false)
      .meta({
        description:
          'Each link keeps the order of its messages, as a TCP connection does: a slow message holds up those behind it. ' +
          'Then `reorder` only makes messages slower.',
      }),
  })
  .prefault({})
  .meta(about);
