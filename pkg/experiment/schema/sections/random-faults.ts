/** The section `faults.random`: faults whose times, nodes and durations the seed draws. */
import type { DeepReadonly } from './common.ts';
import { millisSchema } from './values.ts';
import * as z from 'zod';

/** The default of `forMs`, in a run that is long enough. */
export const WINDOW_MS = 1000;

const times = z.int().min(0).max(100).optional();

const common = z.strictObject({
  all: times.meta({
    description:
      'The default of each of the following numbers, which is 0 otherwise. Each seed leaves out some of these kinds.',
  }),
  restarts: times.meta({
    description:
      'How often nodes are killed and started again; in your protocols mostly just after they have sent or saved something.',
  }),
  partitions: times.meta({ description: 'How often a minority is cut off from the others.' }),
  pauses: times.meta({ description: 'How often nodes are stopped for a while.' }),
  splits: times.meta({ description: 'How often the nodes are divided anew into two groups.' }),
  churn: z
    .strictObject({
      stayMs: millisSchema
        .gt(0)
        .meta({ description: 'The mean time for which a node stays.', unit: 'ms' }),
      awayMs: millisSchema
        .gt(0)
        .meta({ description: 'The mean time for which it stays away.', unit: 'ms' }),
    })
    .optional()
    .meta({
      description:
        'Every node dies and returns again and again, after exponential times. All are back when `forMs` is over.',
    }),
  fromMs: millisSchema.default(0).meta({ description: 'When the first may come.', unit: 'ms' }),
  forMs: millisSchema
    .gt(0)
    .optional()
    .meta({
      description: `For how long they come. Default: for ${WINDOW_MS} ms, or until the run would end without them, if that is sooner. To find that time, a short run is simulated twice, so setting this makes searches faster.`,
      unit: 'ms',
    }),
  lastMs: millisSchema
    .gt(1)
    .default(1000)
    .meta({ description: 'How long each of them lasts at most.', unit: 'ms' }),
});

const about = {
  description:
    'Faults at random times, of random nodes. `shrunk.yaml` has them as entries of `faults.schedule`.',
};

export const randomFaultsSchema = common.optional().meta(about);

/** For protocols, which can read the time of day, and say how many nodes may die. */
export const protocolRandomFaultsSchema = common
  .extend({
    crashes: times.meta({
      description:
        'How many nodes die for good: at most `protocol.f`, less the liars and the nodes that `faults.plan` and `faults.schedule` crash.',
    }),
    clockJumps: times.meta({
      description: 'How often the time of day of a node jumps, by 10 ms to 10 s.',
    }),
  })
  .optional()
  .meta(about);

export type RandomFaults = DeepReadonly<NonNullable<z.output<typeof protocolRandomFaultsSchema>>>;

export const COUNTED_FAULTS = [
  'restarts',
  'partitions',
  'pauses',
  'splits',
  'clockJumps',
  'crashes',
] as const;

export type CountedFault = (typeof COUNTED_FAULTS)[number];

export function faultCount(faults: RandomFaults | undefined, kind: CountedFault): number {
  return faults?.[kind] ?? faults?.all ?? 0;
}
