/** The list `faults.schedule`: what happens to which nodes, when, and for how long. */
import * as z from 'zod';
import { NODE_ACTIVITIES } from '../../../faults/schedule.ts';
import { CROWD_MAX, NODES_MAX } from './nodes.ts';
import { millisSchema, nodeIdSchema, shareSchema, TIME_MS_MAX } from './values.ts';
import { edgeSchema } from './topology.ts';

/** Ways to choose nodes without naming them; the seed draws which ones. */
const CHOICES = ['one', 'minority', 'f', 'all'] as const;

/** Most entries of one schedule. Those that `faults.random` adds for a seed must fit too. */
const ENTRIES_MAX = 3000;

/** Most entries beside `faults.random`, and most edges of one cut. */
export const LISTED_MAX = 1000;

const EXAMPLE = 'an entry such as {fault: pause, nodes: [n2], atMs: 50, forMs: 300}';

const nodes = z
  .union([
    z.array(nodeIdSchema).min(1).max(NODES_MAX),
    z.enum(CHOICES),
    z.int().min(1).max(CROWD_MAX),
  ])
  .meta({
    title: 'a list of node ids, one, minority, f, all, or a number from 1',
    description:
      'Which nodes it happens to: a list of ids, or how many honest ones are chosen at ' +
      'random: `one`, `minority` (the largest number below half of all nodes), `f` (as many ' +
      'as `agreement.f`), a number, or `all`, the default of `cut`, `loss`, `duplicate`, `reorder` and `delay`.',
  });

/** An entry has exactly one of these. A rule enforces that; `oneTrigger` tells editors. */
const trigger = {
  atMs: millisSchema.optional().meta({
    description: 'Begins this long after the start of the run.',
    unit: 'ms',
  }),
  atRound: z.int().min(0).max(100_000).optional().meta({
    description: 'Begins when the first node reaches this round. Rounds count from 0.',
  }),
  whenDecided: z.int().min(1).max(NODES_MAX).optional().meta({
    description:
      'Begins when this many nodes have decided. With `stop: master` all decide almost at once.',
    unit: 'nodes',
  }),
};

const after = z
  .enum(NODE_ACTIVITIES)
  .optional()
  .meta({
    description:
      'Of a `restart`: waits until one of its nodes has sent a message (`send`), one of another kind than before ' +
      '(`turn`), saved a value (`save`) or answered a client (`answer`), and kills it before it does anything else. ' +
      'Over TCP it does not wait.',
  });

const latestMs = millisSchema.optional().meta({
  description:
    'With `after`: when it begins even if it has waited in vain. Default: never for a `restart`, unless there is ' +
    '`protocol.settleMs`; otherwise 1 s after `atMs`, and for a `split` at most `forMs` after it.',
  unit: 'ms',
});

const oneTrigger = { oneOf: Object.keys(trigger).map((name) => ({ required: [name] })) };

const forMs = millisSchema
  .gt(0)
  .optional()
  .meta({
    description:
      'How long the fault lasts. Default: to the end of the run. The run then waits until `master.runMs` for ' +
      'nodes that are paused or cut off, as they are not dead. A crash has no `forMs`.',
    unit: 'ms',
  });

const healable = { ...trigger, forMs };
const onLinks = { nodes: nodes.default('all'), ...healable };

const share = shareSchema.meta({
  description: 'Of a `loss`, `duplicate` or `reorder`: the share of the messages.',
});

/** The schema of the entries for one kind of fault. */
function entry<Fault extends string, Fields extends z.ZodRawShape>(
  fault: Fault,
  description: string,
  fields: Fields,
) {
  return z
    .strictObject({ fault: z.literal(fault).meta({ description }), ...fields })
    .meta(oneTrigger);
}

const crash = entry('crash', '`crash` kills the processes of the nodes.', { nodes, ...trigger });

const burn = entry(
  'burn',
  '`burn` keeps them busy with useless work, 200 ms at a time with pauses of 1 ms, as on an ' +
    'overloaded machine.',
  { nodes, ...healable },
);

const restart = entry(
  'restart',
  '`restart` kills them, and after `forMs` starts others that continue from their saved state.',
  {
    nodes,
    ...trigger,
    after,
    latestMs,
    forMs: millisSchema.gt(0).meta({
      description: 'Of a `restart`: how long they are dead. Over TCP, the time to boot is added.',
      unit: 'ms',
    }),
  },
);

const pause = entry('pause', '`pause` stops them without killing them; messages to them wait.', {
  nodes,
  ...healable,
});

const partition = entry(
  'partition',
  '`partition` drops all messages between them and the other nodes; they can still ' +
    'reach each other.',
  {
    nodes,
    direction: z
      .enum(['both', 'in', 'out'])
      .default('both')
      .meta({
        description:
          'Of a `partition`: drops in `both` directions, only what its nodes are sent (`in`), or ' +
          'only what they send (`out`).',
      }),
    ...healable,
  },
);

const split = entry('split', '`split` is a partition that ends the previous split.', {
  nodes,
  ...healable,
  after: z.literal('emit').optional().meta({
    description: 'Of a `split`: waits until any node calls `emit`.',
  }),
  latestMs,
});

const clock = entry('clock', '`clock` moves the time of day (`Date.now()`) of your protocol.', {
  nodes,
  ...trigger,
  ms: z
    .number()
    .min(-TIME_MS_MAX)
    .max(TIME_MS_MAX)
    .meta({ description: 'Of a `clock`: by how much; negative: back.', unit: 'ms' }),
});

const cut = entry('cut', '`cut` drops all messages on some of the edges at its nodes.', {
  edges: z.union([shareSchema, z.array(edgeSchema).min(1).max(LISTED_MAX)]).meta({
    title: 'a share from 0 to 1, or a list of edges such as ["n1 <> n2"]',
    description:
      'Of a `cut`: a share of the edges, chosen at random, or a list: `n1 <> n2` both ways, `n1 > n2` one way.',
  }),
  ...onLinks,
});

const loss = entry('loss', '`loss` drops a share of the messages from and to its nodes.', {
  share,
  ...onLinks,
});

const duplicate = entry('duplicate', '`duplicate` lets a share of them arrive twice.', {
  share,
  ...onLinks,
});

const reorder = entry(
  'reorder',
  '`reorder` holds a share of them back, so that later ones overtake them.',
  { share, ...onLinks },
);

const delay = entry('delay', '`delay` makes all of them slower.', {
  ms: millisSchema.meta({
    description: 'Of a `delay`: by how much, in addition to `network.delayMs`.',
    unit: 'ms',
  }),
  ...onLinks,
});

export const scheduleSchema = z
  .array(
    z
      .discriminatedUnion('fault', [
        crash,
        restart,
        pause,
        burn,
        partition,
        split,
        clock,
        cut,
        loss,
        duplicate,
        reorder,
        delay,
      ])
      .meta({ title: EXAMPLE }),
  )
  .max(ENTRIES_MAX)
  .default([])
  .meta({
    description:
      'Faults that begin at a time, at a round, or when nodes have decided: each entry has ' +
      'exactly one of `atMs`, `atRound` and `whenDecided`. Entries that last at the same time ' +
      'add up. A node may die several times: the last entry that killed it decides whether it ' +
      'comes back. A new process is neither paused nor busy because the old one was.',
  });
