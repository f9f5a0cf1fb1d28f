/** The settings that a gossip experiment ignores under some conditions. */
import { isRoundBased } from '../../algorithms/gossip/mongering/settings.ts';
import type { IgnoredSettings } from '../../experiment/ignored-settings.ts';
import { isLargeScale } from '../../experiment/schema/nodes.ts';
import { NODES_MAX } from '../../experiment/schema/sections/nodes.ts';
import type { GossipExperiment } from './schema.ts';

const LARGE_SCALE = `with more than ${NODES_MAX} nodes or trace.level: sums`;

export const GOSSIP_IGNORED: readonly IgnoredSettings<GossipExperiment>[] = [
  {
    paths: ['gossip.fanOut'],
    when: ({ gossip }) =>
      isRoundBased(gossip?.mode ?? '') &&
      'in the push, pull, and push-pull modes, which contact one peer per round',
  },
  {
    paths: ['gossip.stop', 'gossip.roundsMax', 'gossip.roundMs'],
    when: ({ gossip }) =>
      gossip !== undefined &&
      !isRoundBased(gossip.mode) &&
      'unless gossip.mode is push, pull, or push-pull',
  },
  {
    paths: ['gossip.stop'],
    when: ({ gossip }) =>
      gossip?.mode === 'push' &&
      typeof gossip.stop === 'object' &&
      'counter' in gossip.stop &&
      gossip.stop.counter > gossip.roundsMax &&
      'if its counter exceeds gossip.roundsMax, which stops nodes first',
  },
  {
    paths: ['gossip.settleMs'],
    when: ({ forMs }) => forMs !== undefined && 'if forMs is set',
  },
  {
    paths: ['gossip.messages.bytes'],
    when: (experiment) => isLargeScale(experiment) && `${LARGE_SCALE}, where bytes aren't counted`,
  },
  {
    paths: ['network.latencyMs'],
    when: (experiment) =>
      isLargeScale(experiment) &&
      experiment.network.delayMs === 0 &&
      typeof experiment.gossip?.mode !== 'object' &&
      `${LARGE_SCALE}, unless network.delayMs is set`,
  },
];
