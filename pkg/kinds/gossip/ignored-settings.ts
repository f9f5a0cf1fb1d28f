/** The settings that a gossip experiment ignores under some conditions. */
import { isRoundBased } from '../../algorithms/gossip/mongering/settings.ts';
import { hasRandomInputs, type IgnoredSettings } from '../../experiment/ignored-settings.ts';
import { isLargeScale } from '../../experiment/schema/large-scale.ts';
import type { GossipExperiment } from './schema.ts';

const LARGE_SCALE = 'in a large-scale simulation';
const ONLY_ROUND_BASED = 'unless gossip.mode is push, pull, or push-pull';

export const GOSSIP_IGNORED: readonly IgnoredSettings<GossipExperiment>[] = [
  {
    paths: ['gossip.fanOut'],
    when: ({ gossip }) =>
      isRoundBased(gossip?.mode ?? '') &&
      'in the push, pull, and push-pull modes, which use gossip.peersPerRound instead',
  },
  {
    paths: ['gossip.stop', 'gossip.roundsMax', 'gossip.peersPerRound'],
    when: ({ gossip }) => gossip !== undefined && !isRoundBased(gossip.mode) && ONLY_ROUND_BASED,
  },
  {
    paths: ['gossip.roundMs'],
    when: (experiment) =>
      experiment.gossip !== undefined &&
      !isRoundBased(experiment.gossip.mode) &&
      !usesRoundLength(experiment) &&
      ONLY_ROUND_BASED,
  },
  {
    // The stop rule itself still has an effect, because it adds feedback messages and changes when the run ends.
    paths: ['gossip.stop.counter'],
    when: ({ gossip }) =>
      gossip?.mode === 'push' &&
      typeof gossip.stop === 'object' &&
      'counter' in gossip.stop &&
      gossip.stop.counter > gossip.roundsMax &&
      'above gossip.roundsMax, which stops nodes first',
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
  {
    paths: ['trace.level'],
    when: (experiment) =>
      experiment.trace.level === 'full' &&
      isLargeScale(experiment) &&
      `${LARGE_SCALE}, which records only totals and crashes`,
  },
  {
    paths: ['network.ordered'],
    when: (experiment) =>
      isLargeScale(experiment) &&
      `${LARGE_SCALE}, where a constant delay already keeps messages in order`,
  },
  {
    paths: ['nodes.inputs'],
    when: (experiment) =>
      experiment.averaging === undefined &&
      hasRandomInputs(experiment) &&
      'without an averaging section',
  },
];

/**
 * Whether a mode without rounds still uses `gossip.roundMs`. On a graph, it sets how long the run waits for a stalled
 * rumor. In a large-scale simulation of `spec` mode without delays, it's the duration of a hop.
 */
function usesRoundLength(experiment: GossipExperiment): boolean {
  const { gossip, network } = experiment;
  if (gossip?.topology !== undefined) return true;
  return isLargeScale(experiment) && gossip?.mode === 'spec' && network.delayMs === 0;
}
