/** The settings that an agreement experiment ignores under some conditions. */
import { isSynchronous } from '../../algorithms/agreement/protocol.ts';
import type { IgnoredSettings } from '../../experiment/ignored-settings.ts';
import type { AgreementExperiment } from './schema.ts';

export const AGREEMENT_IGNORED: readonly IgnoredSettings<AgreementExperiment>[] = [
  {
    paths: ['network.roundMs'],
    when: ({ agreement }) =>
      !isSynchronous(agreement) && 'in asynchronous models, whose rounds have no time limit',
  },
];
