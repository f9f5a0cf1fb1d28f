/** The settings that an agreement experiment ignores under some conditions. */
import { isSynchronous } from '../../algorithms/agreement/protocol.ts';
import type { IgnoredSettings } from '../../experiment/ignored-settings.ts';
import { actionOf } from '../../experiment/schema/schedule-entry.ts';
import { losesMessages } from '../../faults/traits.ts';
import type { AgreementExperiment } from './schema.ts';

export const AGREEMENT_IGNORED: readonly IgnoredSettings<AgreementExperiment>[] = [
  {
    paths: ['network.roundMs'],
    when: ({ agreement }) =>
      !isSynchronous(agreement) && 'in asynchronous models, whose rounds have no time limit',
  },
  {
    paths: ['network.resendMs'],
    // Over TCP, the user can also inject faults that lose messages while the experiment is running.
    when: ({ engine, network, faults }) =>
      engine === 'sim' &&
      network.loss === 0 &&
      faults.random === undefined &&
      !faults.schedule.some((entry) => losesMessages(actionOf(entry))) &&
      'unless network.loss or a scheduled fault can lose messages',
  },
  {
    paths: ['faults.liars.value'],
    when: ({ faults }) =>
      faults.liars?.strategy !== 'constant' && 'unless faults.liars.strategy is constant',
  },
];
