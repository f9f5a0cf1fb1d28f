/** The settings that a custom protocol experiment ignores under some conditions. */
import type { IgnoredSettings } from '../../experiment/ignored-settings.ts';
import type { ProtocolExperiment } from './schema.ts';
import { hasVictims } from './victims.ts';

export const PROTOCOL_IGNORED: readonly IgnoredSettings<ProtocolExperiment>[] = [
  {
    paths: ['protocol.load.timeoutMs'],
    when: ({ protocol }) =>
      protocol.load?.clients === undefined && 'unless protocol.load.clients is set',
  },
  {
    paths: ['faults.liars.splitForMs', 'faults.liars.hold'],
    when: ({ faults }) =>
      faults.liars?.strategy !== 'twins' && 'unless the Byzantine strategy is twins',
  },
  {
    paths: ['faults.highSide'],
    when: ({ faults }) =>
      faults.liars?.strategy !== 'split-brain' && 'unless the Byzantine strategy is split-brain',
  },
  {
    paths: ['faults.liars.placement'],
    when: ({ faults }) =>
      typeof faults.liars?.nodes !== 'number' && 'unless faults.liars.nodes is a count',
  },
  {
    paths: ['faults.liars.fields'],
    when: ({ faults }) =>
      faults.liars?.strategy !== 'alter' && 'unless the Byzantine strategy is alter',
  },
  {
    paths: ['faults.liars.repeat', 'faults.liars.contradict'],
    when: ({ faults }) =>
      faults.liars?.strategy === 'silent' && 'if the Byzantine strategy is silent',
  },
  {
    paths: ['faults.liars.awaitRestart'],
    when: ({ faults }) =>
      faults.liars?.contradict !== true && 'unless faults.liars.contradict is true',
  },
  {
    paths: ['faults.liars.victims'],
    when: ({ faults }) =>
      !hasVictims(faults.liars?.strategy) &&
      'unless the Byzantine strategy is equivocate, forge, or alter',
  },
];
