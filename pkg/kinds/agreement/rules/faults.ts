/** Validation rules for which nodes can crash or be Byzantine, and how many. */
import { ALGORITHMS } from '../../../algorithms/agreement/models/registry.ts';
import { checkFaultyNodes } from '../../../experiment/schema/rules/faults.ts';
import { type ConfigRule, useOption } from '../../../experiment/schema/rules/rule.ts';
import type { AgreementExperiment } from '../schema.ts';
import { budgetRules } from '../../../experiment/rounds/budget-rules.ts';
import { agreementGraphOf } from '../graph.ts';

export const faultRules: readonly ConfigRule<AgreementExperiment>[] = [
  { reads: ['nodes', 'faults.plan', 'faults.liars'], check: checkFaultyNodes },
  {
    reads: ['agreement.model', 'faults.liars'],
    check({ agreement: { model }, faults }, refuse) {
      if (faults.liars === undefined || ALGORITHMS[model].tolerates !== 'crashes') return;
      const tolerant = Object.values(ALGORITHMS).filter(({ tolerates }) => tolerates === 'lies');
      refuse.withoutValue('faults.liars', {
        text: `${model} doesn't tolerate Byzantine nodes`,
        options: tolerant.map((it) => useOption('agreement.model', it.model)),
        fix: `The models that do are ${tolerant.map((it) => it.model).join(', ')}, and they need more nodes or other settings`,
      });
    },
  },
  ...budgetRules<AgreementExperiment>('agreement', agreementGraphOf),
];
