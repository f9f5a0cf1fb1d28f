/** The validation rules that span several agreement settings, in the order that the documentation lists them. */
import { networkRules } from '../../../experiment/schema/rules/network.ts';
import { inputRules, nodeRules } from '../../../experiment/schema/rules/nodes.ts';
import {
  type ConfigRule,
  conditionsBroken,
  outsideModelLabel,
} from '../../../experiment/schema/rules/rule.ts';
import { commonScheduleRules } from '../../../experiment/schema/rules/schedule.ts';
import { RANDOM_KILLS_RULE } from '../../../experiment/schema/rules/tolerance.ts';
import { isSequence, topologiesIn } from '../../../experiment/schema/sections/topology.ts';
import { adversaryRules } from './adversaries.ts';
import { faultRules, overBudget } from './faults.ts';
import { modelRules, ownRulesOfModels } from './model.ts';
import { numberRules } from './numbers.ts';
import { scheduleRules } from './schedule.ts';
import { checkTopology } from '../../../experiment/schema/topology.ts';
import type { AgreementExperiment } from '../schema.ts';

export const AGREEMENT_RULES: readonly ConfigRule<AgreementExperiment>[] = [
  ...nodeRules,
  ...inputRules,
  ...modelRules,
  {
    reads: ['nodes', 'agreement.topology'],
    check(experiment, refuse) {
      const { topology } = experiment.agreement;
      for (const [i, graph] of topologiesIn(topology).entries())
        checkTopology(
          ['agreement', 'topology', ...(isSequence(topology) ? ['sequence', i] : [])],
          graph,
          experiment,
          refuse,
        );
    },
  },
  ...ownRulesOfModels,
  ...networkRules,
  ...faultRules,
  ...adversaryRules,
  ...commonScheduleRules,
  ...scheduleRules,
  RANDOM_KILLS_RULE,
  ...numberRules,
];

/** Describes how an experiment deliberately violates its fault model. Returns undefined if it doesn't. */
export function outsideModel(experiment: AgreementExperiment): string | undefined {
  const broken = conditionsBroken(AGREEMENT_RULES, experiment);
  const excess = overBudget(experiment);
  return outsideModelLabel(excess === undefined ? broken : [...broken, `faults: ${excess}`]);
}
