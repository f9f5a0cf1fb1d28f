/**
 * The schema of a broadcast experiment (challenge 3). Its `broadcast` section says what clients request and how
 * values travel.
 */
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

/** The limit on operations per run: each gets a trace record, and the record of a read lists all values. */
export const OPERATIONS_MAX = 100_000;

const broadcastSchema = z
  .strictObject({
    variant: z
      .enum([...(GLOMERS.get('broadcast')?.keys() ?? [])])
      .default('direct')
      .meta({
        description:
          'How values reach all nodes ([more](glomers.md#3a-to-3c-broadcast)). `direct`: from ' +
          'where they began to all; `batched`: in rounds through a hub; `star`: through a hub ' +
          'at once; `tree`: along a tree that the nodes build; `topology`: to the neighbours ' +
          'of `topology`, with receipts; `flood`: to these neighbours, without repeating lost ' +
          'messages.',
      }),
    topology: z.enum(MAELSTROM_TOPOLOGIES).default('grid').meta({
      description: 'The neighbours that nodes are told, as Maelstrom does.',
    }),
    rate: z.number().gt(0).max(10_000).default(100).meta({
      description:
        'Requests of all clients together per second; half are broadcasts, half are reads.',
      unit: '1/s',
    }),
    loadMs: millisSchema.gt(0).max(3_600_000).default(20_000).meta({
      description: 'How long clients send requests.',
      unit: 'ms',
    }),
    recoveryMs: millisSchema.default(10_000).meta({
      description: 'How long after that all nodes are read a last time.',
      unit: 'ms',
    }),
  })
  .prefault({})
  .meta({ description: 'What clients ask, and which way values travel.' });

export const BROADCAST_DOC =
  'challenge 3 of Gossip Glomers: clients send values to some nodes and read them from others';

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
