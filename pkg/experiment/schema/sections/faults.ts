/** The `faults` section, which configures crashes, Byzantine nodes, and scheduled faults. */
import * as z from 'zod';
import {
  highSideSchema,
  liarsSchema,
  pointLiarsSchema,
  schedulerSchema,
  twoFacedSchema,
  pointSchedulerSchema,
} from './adversaries.ts';
import { NODES_MAX, SPARSE_NODES_MAX } from '../../node-limits.ts';
import { randomFaultsSchema } from './random-faults.ts';
import { scheduleSchema } from './schedule.ts';
import { nodeIdSchema, shareSchema } from './values.ts';

const CRASHES =
  "Random crashes, chosen before the run starts. The total number of crashed and Byzantine nodes can't " +
  'exceed f. A node that is permanently paused or partitioned counts as crashed, except in custom protocols.';

const probability = shareSchema.default(0).meta({
  keywords: 'rate chance',
  summary: 'The chance that a node crashes after each message it sends, until f nodes are faulty.',
  description:
    'The probability that a node crashes after each message it sends. With 0, no nodes crash. With 1, as many ' +
    'nodes as f allows crash right away.',
});

const crash = z
  .strictObject({
    probability,
    ladder: z
      .array(z.int().min(0).max(NODES_MAX))
      .min(1)
      .max(NODES_MAX)
      .optional()
      .meta({
        title: 'a list with the number of crashes in each round, such as [1, 1, 2]',
        summary:
          'The number of crashes in each round of the [worst-case ' +
          'pattern](reference/algorithms.md#adversaries), such as `[1, 1, 2]`.',
        description:
          'The number of nodes that crash in each round, starting at round 0. Nodes with the lowest inputs crash ' +
          'first. Each one crashes mid-broadcast, as soon as it has sent its value to the nodes that will crash in the next round. This ' +
          'pattern does the most harm when the nodes that crash in round 0 have input 0 and all other nodes have input 1.',
      }),
  })
  .prefault({})
  .meta({
    description: CRASHES,
  });

const plan = z
  .array(
    z.strictObject({
      node: nodeIdSchema.meta({ description: 'The node that crashes.' }),
      afterSends: z.int().min(1).meta({
        description: 'The node crashes after sending this many protocol messages.',
        unit: 'messages',
      }),
    }),
  )
  .max(SPARSE_NODES_MAX)
  .optional()
  .meta({
    summary: 'Exact crashes, such as `[{node: n1, afterSends: 2}]`. It overrides `crash`.',
    description:
      'An exact list of crashes to use instead of random ones. If you set this, `faults.crash` is ignored. Use an ' +
      'empty list for no crashes.',
  });

const faults = z.strictObject({
  crash,
  plan,
  liars: liarsSchema,
  scheduler: schedulerSchema,
  highSide: highSideSchema,
  worstCase: z.boolean().optional().meta({
    summary:
      'Gives each run the [worst inputs and attack](guides/averaging-rules.md#find-a-rules-worst-case) that can be found for its rule.',
    description:
      "Gives each run the inputs and the attack that make its rule's first round converge slowest, with f faulty nodes. The inputs stay within the range of `nodes.inputs`. In a sweep, each combination gets its own worst case.",
  }),
  schedule: scheduleSchema,
  random: randomFaultsSchema,
  allowOverBudget: z
    .boolean()
    .default(false)
    .meta({
      summary: 'Allows more than f faulty nodes, without guarantees.',
      description:
        'Allows `plan`, `crash.ladder`, `liars`, and the crashes in `schedule` to affect more than f ' +
        'nodes. The result is labeled to show that no guarantees apply.',
    }),
});

const about = {
  summary:
    "This section says which nodes fail, and how. Crashed and Byzantine nodes together can't exceed f, " +
    "but a custom protocol's `schedule` isn't held to that limit. For examples, see [Inject " +
    'faults](guides/faults.md).',
  description: 'Which nodes fail, and how.',
};

export const faultsSchema = faults.prefault({}).meta(about);

/** Gossip has no fault budget. Faulty nodes are either listed by ID or chosen at random by the schedule. */
export const gossipFaultsSchema = faults
  .pick({ plan: true, schedule: true, random: true })
  .prefault({})
  .meta(about);

export const drawnCrash = z.strictObject({ probability }).prefault({}).meta({
  description: CRASHES,
});

/** What the search for a worst case on points can aim for. */
export const POINT_GOALS = ['factor', 'kappa', 'box', 'hull'] as const;

/** Allows crashes and Byzantine nodes. */
export const vectorsFaultsSchema = faults
  .pick({ plan: true, schedule: true, random: true, allowOverBudget: true })
  .extend({
    crash: drawnCrash,
    liars: pointLiarsSchema,
    scheduler: pointSchedulerSchema,
    worstCase: z
      .union([z.boolean(), z.enum(POINT_GOALS)])
      .optional()
      .meta({
        title: `true, false, or one of ${POINT_GOALS.join(', ')}`,
        description:
          'Runs the [worst round](guides/averaging-rules.md#a-table-for-a-paper) that can be found for the rule, with f faulty nodes and inputs within the range of `vectors.inputs`. ' +
          'With `true`, a sweep measures both the worst `factor` and the worst `kappa`. `box` and `hull` try to leave those regions.',
      }),
  })
  .prefault({})
  .meta(about);

/** Allows crashes and Byzantine clocks. */
export const clocksFaultsSchema = faults
  .pick({ plan: true, schedule: true, random: true })
  .extend({ crash: drawnCrash, liars: twoFacedSchema })
  .prefault({})
  .meta(about);
