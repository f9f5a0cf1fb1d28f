/** The validation rules that span several agreement settings, in the order that the documentation lists them. */
import {
  type ConfigRule,
  conditionsBroken,
  outsideModelLabel,
} from '../../../experiment/schema/rules/rule.ts';
import { RANDOM_KILLS_RULE } from '../../../experiment/schema/rules/tolerance.ts';
import { faultRules } from './faults.ts';
import type { AgreementExperiment } from '../schema.ts';
import { topologyRule } from '../../../experiment/rounds/graphs.ts';
import { timingRules } from '../../../experiment/rounds/timing-rules.ts';
import { nodeRules, inputRules } from '../../../experiment/schema/rules/nodes.ts';
import { modelRules, ownRulesOfModels } from './model.ts';
import { networkRules } from '../../../experiment/schema/rules/network.ts';
import { adversaryRules } from './adversaries.ts';
import { scheduleRules } from '../../../experiment/schema/rules/schedule.ts';
import { numberRules } from './numbers.ts';
import { overBudget } from '../../../experiment/rounds/budget-rules.ts';
import { agreementGraphOf } from '../graph.ts';

export const AGREEMENT_RULES: readonly ConfigRule<AgreementExperiment>[] = [
  ...nodeRules,
  ...inputRules,
  ...modelRules,
  topologyRule('agreement'),
  ...ownRulesOfModels,
  ...networkRules,
  ...faultRules,
  ...adversaryRules,
  ...scheduleRules(),
  ...timingRules('agreement'),
  RANDOM_KILLS_RULE,
  ...numberRules,
];

/** Describes how an experiment deliberately violates its fault model. Returns undefined if it doesn't. */
export function outsideModel(experiment: AgreementExperiment): string | undefined {
  const broken = conditionsBroken(AGREEMENT_RULES, experiment);
  const excess = overBudget(experiment, agreementGraphOf);
  return outsideModelLabel(excess === undefined ? broken : [...broken, `faults: ${excess}`]);
}
