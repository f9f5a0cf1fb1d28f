/** The schema of a gossip experiment, with its `gossip`, `membership` and `averaging` sections. */
import * as z from 'zod';
import {
  commonFields,
  commonSections,
  type DeepReadonly,
} from '../../experiment/schema/sections/common.ts';
import { gossipFaultsSchema } from '../../experiment/schema/sections/faults.ts';
import { networkSchema } from '../../experiment/schema/sections/network.ts';
import { gossipNodesSchema, NODES_MAX } from '../../experiment/schema/sections/nodes.ts';
import { gossipTraceSchema } from '../../experiment/schema/sections/run.ts';
import { sweepSchema } from '../../experiment/schema/sections/sweep.ts';
import { millisSchema, nodeIdSchema } from '../../experiment/schema/sections/values.ts';
import { GOSSIP_MODES, ROUNDS_MAX, AVERAGING_PROTOCOLS } from '../../algorithms/gossip/plan.ts';
import { drawnTopologySchema } from '../../experiment/schema/sections/topology.ts';
import { MEMBERSHIP_DEFAULTS } from '../../algorithms/membership/settings.ts';
import type { MongeringMode } from '../../algorithms/gossip/mongering/settings.ts';
import { randomFaultsSchema } from '../../experiment/schema/sections/random-faults.ts';

/** The limits on the number of rumors in an experiment, and on their size. */
const RUMORS_MAX = 100_000;
const RUMOR_BYTES_MAX = 1_048_576;

/** Whether nodes contact one peer per round in this mode. */
export function isRoundBased(mode: string | object): mode is MongeringMode {
  return mode === 'push' || mode === 'pull' || mode === 'push-pull';
}

export const DEFAULT_FAN_OUT = { ln: 3 } as const;

const fanOut = z
  .union([
    z.int().min(0).max(NODES_MAX),
    z.literal('log2'),
    z.strictObject({
      ln: z
        .number()
        .min(-10)
        .max(100)
        .meta({
          description:
            'ln n plus this, rounded up: with `spec`, all nodes hear a rumor with probability ' +
            'exp(-e^-c).',
        }),
    }),
    z.strictObject({
      missing: z
        .number()
        .gt(0)
        .lt(1)
        .meta({
          description:
            'The probability that somebody misses a rumor with `spec`; the fan-out is computed ' +
            'from it.',
        }),
    }),
  ])
  .default(DEFAULT_FAN_OUT)
  .meta({
    title: 'a number from 0, log2, {ln: c} or {missing: probability}',
    description:
      'How many others a node tells at a time. `log2`: of the number of nodes. A larger number is faster and more ' +
      'reliable, and costs more messages. Push and pull always contact one.',
  });

const messages = z
  .strictObject({
    count: z.int().min(1).max(RUMORS_MAX).default(10).meta({
      description: 'How many rumors there are.',
      unit: 'rumors',
    }),
    perSecond: z.number().gt(0).max(100_000).default(20).meta({
      description: 'How many start per second, at equal intervals. Use a large number for a burst.',
      unit: '1/s',
    }),
    bytes: z.int().min(0).max(RUMOR_BYTES_MAX).default(256).meta({
      description: 'How large the content of each is.',
      unit: 'bytes',
    }),
    from: z
      .union([z.literal('all'), z.array(nodeIdSchema).min(1).max(NODES_MAX)])
      .default('all')
      .meta({
        title: 'all, or a list of node ids',
        description: 'Where they begin: these nodes take turns. Default: all.',
      }),
  })
  .prefault({})
  .meta({ description: 'The rumors.' });

const stop = z
  .union([
    z.literal('never'),
    z.strictObject({
      heard: z.int().min(2).max(1000).meta({
        description: 'A node stops spreading a rumor once it has heard it this many times.',
      }),
    }),
    z.strictObject({
      counter: z.int().min(1).max(1000).meta({
        description:
          'A node stops spreading a rumor after telling it this many times (see `feedback`).',
      }),
      feedback: z.boolean().default(true).meta({
        description: 'Count only the times when the other node already knew the rumor.',
      }),
    }),
    z.strictObject({
      coin: z
        .int()
        .min(1)
        .max(1000)
        .meta({
          description:
            'A node stops spreading a rumor with probability 1/k each time that it tells it (see ' +
            '`feedback`).',
        }),
      feedback: z.boolean().default(true).meta({
        description: 'Count only the times when the other node already knew the rumor.',
      }),
    }),
  ])
  .default('never')
  .meta({
    title: 'never, {heard: k}, {counter: k} or {coin: k}',
    description:
      'Push, pull and push-pull: when a node stops spreading a rumor (Demers et al. 1987). ' +
      '`never`: after `roundsMax` rounds.',
  });

const userMode = z.strictObject({
  file: z
    .string()
    .min(1)
    .meta({
      description:
        'A JavaScript or TypeScript file, relative to the experiment file, that says whom a node tells ' +
        'a rumor, and when: see [protocols.md](protocols.md#spread-rumors-your-way).',
    }),
  settings: z.json().default({}).meta({
    title: 'any value',
    description: 'What the file finds in `node.settings`.',
  }),
});

const gossipSchema = z
  .strictObject({
    mode: z
      .union([z.enum(GOSSIP_MODES), userMode])
      .default('reliable')
      .meta({
        title: `one of ${GOSSIP_MODES.join(', ')}, or {file: ./mine.mjs}`,
        description:
          'How a rumor spreads. `spec`: a node that hears it tells a few others, once, so ' +
          'that some nodes may miss it; `push`, `pull`, `push-pull`: in rounds; `reliable`: ' +
          'along trees, with announcements and digests that repair what is missing: every ' +
          'node that is not cut off hears it, and the origin learns that; `{file: ./mine.mjs}`: as ' +
          'your own code says.',
      }),
    fanOut,
    messages,
    roundMs: millisSchema.gt(0).default(100).meta({
      description:
        'Push, pull and push-pull: how long a round lasts. At least twice the longest delay.',
      unit: 'ms',
    }),
    roundsMax: z
      .int()
      .min(1)
      .max(ROUNDS_MAX)
      .optional()
      .meta({
        description:
          'Push, pull and push-pull: a node spreads a rumor for at most this many rounds. Default: 30; with a ' +
          '`topology`, no limit.',
        unit: 'rounds',
      }),
    stop,
    topology: drawnTopologySchema,
    settleMs: millisSchema.optional().meta({
      description:
        'How long the run waits for rumors to spread after the last one starts. Default: 5000, but the simulator ' +
        'continues while a rumor is still spreading, and so do round-based modes with a `topology`.',
      unit: 'ms',
    }),
  })
  .transform(({ roundsMax, ...gossip }) => ({
    ...gossip,
    roundsMax: roundsMax ?? (gossip.topology === undefined ? 30 : ROUNDS_MAX),
  }))
  .optional()
  .meta({ description: 'The rumors that are spread, and how. Left out: none.' });

/** The section `averaging`: nodes compute the mean of their inputs by gossip. */
const averagingSchema = z
  .strictObject({
    protocol: z
      .enum(AVERAGING_PROTOCOLS)
      .default('push-pull')
      .meta({
        description:
          '`push-sum`: each sends half of its sum and weight to another (Kempe et al. 2003); ' +
          '`pairwise`: one asks another, and both take the mean (Boyd et al. 2006); `push-pull`: every ' +
          'node does so once a cycle (Jelasity et al. 2005).',
      }),
    cycleMs: millisSchema.gt(0).default(100).meta({
      description: 'How long a cycle lasts. At least four times the longest delay.',
      unit: 'ms',
    }),
    cycles: z
      .int()
      .min(1)
      .max(ROUNDS_MAX)
      .optional()
      .meta({
        description:
          'How many cycles there are. Default: 30. With a `topology`, the most there may be, 1,000,000 by default: the ' +
          'run ends as soon as all estimates are within the `tolerance`.',
        unit: 'cycles',
      }),
    topology: drawnTopologySchema,
    stop: z
      .strictObject({
        below: z.number().gt(0).default(1e-10).meta({ description: 'By how little it moves.' }),
        cycles: z.int().min(1).max(1000).default(3).meta({
          description: 'In how many cycles in a row. Cycles in which nothing comes do not count.',
          unit: 'cycles',
        }),
      })
      .optional()
      .meta({
        description:
          'With `push-sum` and a `topology`: a node decides when its estimate hardly moves any more, and falls silent. ' +
          'That promises nothing: the node may be far from the mean, and its neighbours may never decide. Default: no ' +
          'node stops by itself.',
      }),
    tolerance: z
      .number()
      .gt(0)
      .default(0.001)
      .meta({
        description:
          'How far from the mean a node may end, as a share of the spread of the inputs, for the check ' +
          '`average`.',
      }),
  })
  .transform(({ cycles, ...averaging }) => ({
    ...averaging,
    cycles: cycles ?? (averaging.topology === undefined ? 30 : 1_000_000),
  }))
  .optional()
  .meta({ description: 'Averaging of the inputs of the nodes. Left out: none.' });

/** The section `membership`: nodes find out who is alive. */
const membershipSchema = z
  .strictObject({
    probeMs: millisSchema
      .gt(0)
      .optional()
      .meta({
        description:
          'Time between two probes that a node sends. A shorter time finds failures sooner ' +
          `and costs more messages. Default: ${MEMBERSHIP_DEFAULTS.probeMs}.`,
        unit: 'ms',
      }),
    timeoutMs: millisSchema
      .gt(0)
      .optional()
      .meta({
        description:
          'How long a direct probe may take before others are asked to probe; below half ' +
          `of \`probeMs\`. Default: ${MEMBERSHIP_DEFAULTS.directMs}.`,
        unit: 'ms',
      }),
    suspicionMs: millisSchema
      .gt(0)
      .optional()
      .meta({
        description:
          'How long a suspected node has at least to show that it is alive, after others have ' +
          'confirmed the suspicion. A shorter time finds failures sooner, but slow nodes may ' +
          `be declared dead. Default: ${MEMBERSHIP_DEFAULTS.suspicionMinMs}.`,
        unit: 'ms',
      }),
    detectMs: millisSchema
      .gt(0)
      .default(3000)
      .meta({
        description:
          'Every living node must notice within this time that a node has stopped (check ' +
          '`detection`).',
        unit: 'ms',
      }),
  })
  .optional()
  .meta({
    description:
      'SWIM with Lifeguard: probes, suspicions, refutations. Left out: all nodes are taken to be alive.',
  });

export const GOSSIP_DOC = 'nodes spread rumors, detect failures, or compute averages';

export const gossipExperimentSchema = z.strictObject({
  ...commonFields('gossip', GOSSIP_DOC),
  forMs: millisSchema
    .gt(0)
    .optional()
    .meta({
      description:
        'How long the run lasts. Default: until all there is to do is done, at most ' +
        '`gossip.settleMs` after the last rumor began; with `membership`, 10 s after the last fault of ' +
        'the schedule begins or heals.',
      unit: 'ms',
    }),
  nodes: gossipNodesSchema,
  gossip: gossipSchema,
  membership: membershipSchema,
  averaging: averagingSchema,
  network: networkSchema,
  trace: gossipTraceSchema,
  faults: gossipFaultsSchema
    .unwrap()
    .extend({ random: randomFaultsSchema })
    .prefault({})
    .meta({ description: 'Which nodes fail, and how.' }),
  ...commonSections,
  sweep: sweepSchema,
});

export type GossipExperiment = DeepReadonly<z.output<typeof gossipExperimentSchema>>;
export type GossipConfig = GossipExperiment & { readonly name: string };
