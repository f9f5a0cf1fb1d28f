/** Defines the `agreement` experiment kind, in which nodes agree on a number. */
import type { Kind } from '../../experiment/kind.ts';
import { adversaryPlan } from './adversaries.ts';
import { AGREEMENT_CHECKS } from './checks/registry.ts';
import { addAgreementDefaults } from './defaults.ts';
import { exploreAgreement } from './explore.ts';
import { outsideModel, AGREEMENT_RULES } from './rules/registry.ts';
import { agreementPlan } from './plan.ts';
import { reportAgreement, type AgreementResult } from './result.ts';
import { roundsIntolerance } from '../../experiment/rounds/timing-rules.ts';
import {
  AGREEMENT_DOC,
  exactFields,
  agreementExperimentSchema,
  type AgreementExperiment,
} from './schema.ts';
import { agreementSearch } from './search/search.ts';
import { agreementView } from './view/view.ts';
import type { AgreementPlan } from '../../algorithms/agreement/plan.ts';
import { type AgreementMessage, isSynchronous } from '../../algorithms/agreement/protocol.ts';
import { AGREEMENT_IGNORED } from './ignored-settings.ts';
import { withDrawnGraph } from './drawn-graph.ts';
import { expandWorstCaseSetting } from './search/worst-case.ts';
import {
  withCodePaths,
  codeFilesOf,
  withCode,
  argumentNotes,
} from '../../experiment/rounds/user-code.ts';
import { RoundsMonitor } from '../../experiment/rounds/run-monitor.ts';
import { scalarsAgree } from '../../algorithms/agreement/spread.ts';
import { loadRule } from './user-rule.ts';
import { loadAttacker } from './user-attacker.ts';

declare module '../../experiment/experiment.ts' {
  interface KindTypes {
    agreement: {
      schema: typeof agreementExperimentSchema;
      experiment: AgreementExperiment;
      plan: AgreementPlan;
      message: AgreementMessage;
      result: AgreementResult;
    };
  }
}

export const agreement: Kind<'agreement'> = {
  order: 1,
  schema: agreementExperimentSchema,
  doc: AGREEMENT_DOC,
  sections: ['agreement'],
  placeholders: { nodes: { count: 1, inputs: [0] }, agreement: { f: 0 } },
  inputsField: ['nodes', 'inputs'],
  addDefaults: addAgreementDefaults,
  exactFields,
  withChoices: expandWorstCaseSetting,
  rules: AGREEMENT_RULES,
  intolerance: roundsIntolerance,
  outsideModel,
  ignored: AGREEMENT_IGNORED,
  checks: AGREEMENT_CHECKS,
  mapPaths: withCodePaths,
  userCodeFilesOf: codeFilesOf,
  plan: (given, context) => {
    const config = withDrawnGraph(given, context.random);
    const plan = agreementPlan(config, context);
    return { plan, adversary: adversaryPlan(config, plan) };
  },
  mapUserCode: withCode,
  codeNotes: (experiment) =>
    argumentNotes(experiment, (noun, ...source) =>
      (noun === 'rule' ? loadRule : loadAttacker)(...source),
    ),
  inputsOf: ({ inputs }) => inputs,
  monitor: (plan) => new RoundsMonitor(plan, scalarsAgree(plan)),
  report: ({ plan, adversary }, records) => reportAgreement(plan, records, adversary?.strategy),
  search: agreementSearch,
  explore: exploreAgreement,
  inapplicableChecks: (config) => (isSynchronous(config.agreement) ? [] : ['synchrony']),
  view: agreementView,
};
