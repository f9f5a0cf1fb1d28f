/** The settings that a broadcast experiment ignores under some conditions. */
import { hasRandomInputs, type IgnoredSettings } from '../../experiment/ignored-settings.ts';
import type { BroadcastExperiment } from './schema.ts';

/** The variants that choose their own peers instead of using the neighbors that they're given. */
const SELF_ROUTING = new Set(['direct', 'batched', 'star', 'tree']);

export const BROADCAST_IGNORED: readonly IgnoredSettings<BroadcastExperiment>[] = [
  {
    paths: ['broadcast.topology'],
    when: ({ broadcast }) =>
      SELF_ROUTING.has(broadcast.variant) && 'unless broadcast.variant is topology or flood',
  },
  {
    paths: ['nodes.inputs'],
    when: (experiment) =>
      hasRandomInputs(experiment) && 'in broadcast experiments, where clients supply the values',
  },
];
