/** The schema for broadcast experiments, whose settings control the client load and how values propagate. */
import * as z from 'zod';
import {
  commonFields,
  commonSections,
  type DeepReadonly,
} from '../../experiment/schema/sections/common.ts';
import { gossipFaultsSchema } from '../../experiment/schema/sections/faults.ts';
import { networkSchema } from '../../experiment/schema/sections/network.ts';
import { optionalInputsNodesSchema } from '../../experiment/schema/sections/nodes.ts';
import { traceSchema } from '../../experiment/schema/sections/run.ts';
import { sweepSchema } from '../../experiment/schema/sections/sweep.ts';
import { GLOMERS } from '../../maelstrom/glomers/registry.ts';
import { MAELSTROM_TOPOLOGIES } from '../../maelstrom/workbench/settings.ts';
import { millisSchema } from '../../experiment/schema/sections/values.ts';

/** The maximum number of operations per run. This bounds the trace, because each read's record lists every value. */
export const OPERATIONS_MAX = 100_000;

const broadcastSchema = z
  .strictObject({
    variant: z
      .enum([...(GLOMERS.get('broadcast')?.keys() ?? [])])
      .default('direct')
      .meta({
        summary:
          'The [solution](guides/glomers.md#built-in-solutions) to run: `direct`, `batched`, `star`, `tree`, ' +
          '`topology`, or `flood`.',
        description:
          'How values reach all nodes ([details](guides/glomers.md#built-in-solutions)). `direct` sends them from ' +
          'the origin to every node. `batched` sends them through a hub in rounds, and `star` sends them ' +
          'through a hub immediately. `tree` uses a tree that the nodes build. `topology` sends them to ' +
          'the neighbors in `broadcast.topology`, with acknowledgments. `flood` uses the same neighbors, ' +
          "but doesn't resend lost messages.",
      }),
    topology: z
      .enum([...MAELSTROM_TOPOLOGIES, 'complete'])
      .default('grid')
      .meta({
        summary:
          'The suggested neighbors: `line`, `grid`, `total` (or `complete`), `tree`, or `tree2` to `tree4`.',
        description:
          'The topology that nodes receive at startup, as in Maelstrom. Nodes can ignore it.',
      }),
    rate: z.number().gt(0).max(10_000).default(100).meta({
      summary: 'Requests per second, half of which are reads.',
      description:
        'The total client request rate. Half of the requests are broadcasts, and half are reads.',
      unit: '1/s',
    }),
    loadMs: millisSchema.gt(0).max(3_600_000).default(20_000).meta({
      description: 'How long clients send requests.',
      unit: 'ms',
    }),
    recoveryMs: millisSchema.default(10_000).meta({
      summary: 'The wait before the final reads.',
      description: 'How long to wait after the load ends before the final read from each node.',
      unit: 'ms',
    }),
  })
  .prefault({})
  .meta({
    summary:
      'Clients send values to some nodes and read them from others, as in Gossip Glomers challenge 3.',
    description: 'The client load, and how values are propagated.',
  });

export const BROADCAST_DOC =
  'clients send values to some nodes and read them from others (Gossip Glomers challenge 3)';

export const broadcastExperimentSchema = z.strictObject({
  ...commonFields('broadcast', BROADCAST_DOC),
  nodes: optionalInputsNodesSchema,
  broadcast: broadcastSchema,
  network: networkSchema,
  trace: traceSchema,
  faults: gossipFaultsSchema,
  ...commonSections,
  sweep: sweepSchema,
});

export type BroadcastExperiment = DeepReadonly<z.output<typeof broadcastExperimentSchema>>;
export type BroadcastConfig = BroadcastExperiment & { readonly name: string };
