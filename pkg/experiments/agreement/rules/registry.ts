/**
 * The rules between the fields of an agreement experiment, in the order of the documentation, and the label of
 * an experiment outside its model.
 */
import { networkRules } from '../../config/rules/network.ts';
import { inputRules, nodeRules } from '../../config/rules/nodes.ts';
import { type ConfigRule, conditionsBroken, outsideModelLabel } from '../../config/rules/rule.ts';
import { commonScheduleRules } from '../../config/rules/schedule.ts';
import { adversaryRules } from './adversaries.ts';
import { faultRules, overBudget } from './faults.ts';
import { modelRules, ownRulesOfModels } from './model.ts';
import { numberRules } from './numbers.ts';
import { scheduleRules } from './schedule.ts';
import { checkTopology } from '../../config/topology.ts';
import type { AgreementExperiment } from '../schema.ts';

export const AGREEMENT_RULES: readonly ConfigRule<AgreementExperiment>[] = [
  ...nodeRules,
  ...inputRules,
  ...modelRules,
  {
    reads: ['nodes', 'agreement.topology'],
    check: (experiment, refuse) =>
      checkTopology(['agreement', 'topology'], experiment.agreement.topology, experiment, refuse),
  },
  ...ownRulesOfModels,
  ...networkRules,
  ...faultRules,
  ...adversaryRules,
  ...commonScheduleRules,
  ...scheduleRules,
  ...numberRules,
];

/** The conditions that it breaks on request; undefined when it is inside its model. */
export function outsideModel(experiment: AgreementExperiment): string | undefined {
  const broken = conditionsBroken(AGREEMENT_RULES, experiment);
  const excess = overBudget(experiment);
  return outsideModelLabel(excess === undefined ? broken : [...broken, `faults: ${excess}`]);
}
