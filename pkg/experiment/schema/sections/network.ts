/** The `network` section, which configures message delays, link faults, and size limits. */
import * as z from 'zod';
import type { DeepReadonly } from './common.ts';
import { delayFileSchemas } from './table-reference.ts';
import { NODES_MAX } from '../../node-limits.ts';
import { millisSchema, nodeIdSchema, shareSchema, TIME_MS_MAX } from './values.ts';
import { LATENCY_MS } from '../../../sim/latency.ts';

const delaysOfRegion = z
  .array(millisSchema.nullable().meta({ title: `a number from 0 to ${TIME_MS_MAX}, or null` }))
  .min(1)
  .max(NODES_MAX)
  .meta({ title: 'a list of delays, one to each region' });

const regional = z.strictObject({
  regions: z.union([z.record(z.string(), delaysOfRegion), ...delayFileSchemas]).meta({
    title: 'a list of delays for each region, or {file: latencies.csv}',
    summary:
      'The delays between regions, as in `{eu: [1, 40], us: [45, 1]}`, or a ' +
      '[file](reference/experiment-file.md#matrices).',
    description:
      'The delays between regions. For example, with `{eu: [1, 40], us: [45, 1]}`, a message takes 40 ms from eu ' +
      'to us and 45 ms from us to eu. Use null for a link that the topology lacks. You can also read a [square matrix or a list of links](reference/experiment-file.md#matrices) from a file.',
    unit: 'ms',
  }),
  jitter: shareSchema.default(0).meta({
    summary: 'With `regions`, a random extra delay of up to this fraction.',
    description: 'Adds a random extra delay, up to this fraction of the base delay.',
  }),
  nodes: z
    .record(nodeIdSchema, z.string())
    .optional()
    .meta({
      title: 'a mapping from nodes to regions, such as {n1: eu, n2: us}',
      summary:
        "Each node's region, as in `{n1: eu}`. Other nodes go to the region with their name, or are assigned " +
        'round-robin.',
      description:
        'The region that each node is in. By default, a node whose name matches a region is placed in that ' +
        'region, and the rest are assigned round-robin.',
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
    keywords: 'latency jitter rtt',
    title:
      'a number that is at least 0 (constant), {min, max} (uniform), {mean} (exponential), or {regions} (by sender and receiver)',
    summary:
      "Each message's delay: a constant, `{min, max}` (uniform), `{mean}` (exponential), or `{regions}`.",
    description:
      'The delay added to every message, on top of the link latency (`latencyMs`). Exponential delays have no upper bound.',
    unit: 'ms',
  });

/** The message delay in ms. It can be constant, uniform, exponential, or based on the two nodes' regions. */
export type DelayMs = DeepReadonly<z.output<typeof delayMs>>;

export type RegionalMs = Extract<DelayMs, { readonly regions: unknown }>;

const links = z.strictObject({
  delayMs,
  latencyMs: millisSchema.optional().meta({
    description: `In the simulator, each link adds a random latency between 0 and this value to every message. Default: ${LATENCY_MS}.`,
    unit: 'ms',
  }),
  deliveries: z
    .array(
      z.strictObject({
        message: z.int().min(1).meta({ description: "The message's `id` in a full trace." }),
        from: nodeIdSchema.meta({ description: 'The sender.' }),
        to: nodeIdSchema.meta({ description: 'The receiver.' }),
        atMs: millisSchema.meta({ description: 'When the message arrives.', unit: 'ms' }),
      }),
    )
    .optional()
    .meta({
      summary:
        'Simulated arrival times, which `play` writes: `[{message: 5, from: n1, to: n2, atMs: 3}]`.',
      description:
        'In the simulator, the arrival times of individual messages. The playground adds an entry when you deliver a ' +
        'message by hand. An entry fits only one experiment and seed.',
    }),
  loss: z
    .number()
    .min(0)
    .lt(1)
    .default(0)
    .meta({
      keywords: 'drop dropRate lossRate packetLoss messageLoss',
      description:
        'The fraction of messages that are dropped. In agreement experiments, nodes request missing messages again ' +
        "after `resendMs`. Synchronous models don't allow message loss.",
    }),
  duplicate: shareSchema.default(0).meta({
    keywords: 'duplication dup',
    description: 'The fraction of messages that are delivered twice.',
  }),
  reorder: shareSchema.default(0).meta({
    summary: 'The fraction of messages that are held back. Random delays also reorder messages.',
    description:
      'The fraction of messages that are held back so that later messages arrive first. Other messages are reordered only if `delayMs` is random.',
  }),
  clockDrift: z
    .number()
    .min(0)
    .max(0.5)
    .default(0)
    .meta({
      summary: 'In the simulator, the largest fraction by which a clock runs fast or slow.',
      description:
        "In the simulator, the maximum rate at which a node's clock runs fast or slow, as a fraction. Each node's " +
        'drift is chosen at random.',
    }),
  frameBytesMax: z
    .int()
    .min(1024)
    .max(2 ** 30)
    .default(16 * 2 ** 20)
    .meta({
      description:
        'The maximum size of a message between nodes. With exact arithmetic, messages can get large after many rounds, because the fractions grow.',
      unit: 'bytes',
    }),
  queueBytesMax: z
    .int()
    .min(1024)
    .max(2 ** 32)
    .default(64 * 2 ** 20)
    .meta({
      summary:
        'The most data that can be queued for one peer. Exceeding it makes a TCP run inconclusive.',
      description:
        'The maximum amount of data that can be queued for one peer, such as a paused node. It must be at least ' +
        '`frameBytesMax`. If a queue exceeds this limit, a run over TCP ends as `unknown`.',
      unit: 'bytes',
    }),
});

/** The default for `network.resendMs`, unless the network is slow. */
export const RESEND_MS = 200;

const about = {
  summary: 'These settings apply to every link for the whole run.',
  description: 'Message delays, link faults, and size limits.',
};

/** The `network` section for agreement experiments, which adds the nodes' timeouts. */
const roundsNetwork = links.extend({
  roundMs: millisSchema
    .gt(0)
    .default(1000)
    .meta({
      description:
        'The maximum length of a round in synchronous models. It must be at least 3 times the longest delay, ' +
        'because nodes start each round at different times. A larger value is safer, and it slows the run down ' +
        'only when a node is silent.',
      unit: 'ms',
    }),
  resendMs: millisSchema
    .gt(0)
    .default(RESEND_MS)
    .meta({
      summary:
        'How long a node waits without progress before it requests missing messages again. The default grows to twice the longest delay.',
      description:
        'How long a node waits without progress before it requests missing messages again. This setting applies if `loss` is above 0, or if ' +
        '`faults.schedule` has a loss or partition. A smaller value recovers sooner but sends more messages. On a slow network, ' +
        'the default is twice the longest delay, or 10 times the mean of an exponential delay.',
      unit: 'ms',
    }),
});

export const agreementNetworkSchema = roundsNetwork.prefault({}).meta(about);

/** Adds `ordered`. The agreement algorithms don't depend on message order, but other protocols might. */
const orderedNetwork = links.extend({
  ordered: z
    .boolean()
    .default(false)
    .meta({
      keywords: 'fifo',
      summary: "Delivers each link's messages in order.",
      description:
        'Whether each link delivers messages in order, like a TCP connection. If so, a slow message holds up the messages ' +
        "behind it, and `reorder` delays messages but can't change their order.",
    }),
});

export const networkSchema = orderedNetwork.prefault({}).meta(about);

/** Accepts the settings of every run in rounds. */
export const roundsNetworkSchema = roundsNetwork
  .extend({ ordered: orderedNetwork.shape.ordered })
  .prefault({})
  .meta(about);
