/** Defines the `agreement` experiment kind, in which nodes agree on a number. */
import type { Kind } from '../../experiment/kind.ts';
import { adversaryPlan } from './adversaries.ts';
import { AGREEMENT_CHECKS } from './checks/registry.ts';
import { addAgreementDefaults } from './defaults.ts';
import { exploreAgreement } from './explore.ts';
import { outsideModel, AGREEMENT_RULES } from './rules/registry.ts';
import { agreementPlan } from './plan.ts';
import { reportAgreement, type AgreementResult } from './result.ts';
import { agreementIntolerance } from './rules/schedule.ts';
import { AgreementMonitor } from './run-monitor.ts';
import {
  AGREEMENT_DOC,
  exactFields,
  type AgreementConfig,
  agreementExperimentSchema,
  type AgreementExperiment,
} from './schema.ts';
import { agreementSearch } from './search/search.ts';
import { agreementView } from './view/view.ts';
import type { AgreementPlan } from '../../algorithms/agreement/plan.ts';
import { type AgreementMessage, isSynchronous } from '../../algorithms/agreement/protocol.ts';
import { AGREEMENT_IGNORED } from './ignored-settings.ts';
import { withDrawnGraph } from './drawn-graph.ts';
import { withStrategyFile } from '../../experiment/schema/nodes.ts';
import { withWorstCase } from './search/worst-case.ts';

/** The names under which the user's code is saved in the run folder. */
const [RULE_FILE, ATTACKER_FILE] = ['rule.js', 'attacker.js'];

/** Rewrites the path to the experiment's custom rule, if it has one. */
function withRuleIn(config: AgreementConfig, place: (file: string) => string): AgreementConfig {
  const { rule } = config.agreement;
  if (typeof rule === 'string') return config;
  const placed = { ...rule, file: place(rule.file) };
  return { ...config, agreement: { ...config.agreement, rule: placed } };
}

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
  withChoices: withWorstCase,
  rules: AGREEMENT_RULES,
  intolerance: agreementIntolerance,
  outsideModel,
  ignored: AGREEMENT_IGNORED,
  checks: AGREEMENT_CHECKS,
  mapPaths: (config, change) =>
    withStrategyFile(
      withRuleIn(config, (file) => change(file, { field: 'agreement.rule.file' })),
      (file) => change(file, { field: 'faults.liars.strategy.file' }),
    ),
  userCodeFilesOf: ({ code, attacker }) =>
    (code ?? attacker) === undefined
      ? undefined
      : {
          files: {
            ...(code !== undefined && { [RULE_FILE]: code }),
            ...(attacker && { [ATTACKER_FILE]: attacker.code }),
          },
          withLocalPaths: (config) =>
            withStrategyFile(
              withRuleIn(config, () => `./${RULE_FILE}`),
              () => `./${ATTACKER_FILE}`,
            ),
        },
  plan: (given, context) => {
    const config = withDrawnGraph(given, context.random);
    const plan = agreementPlan(config, context);
    return { plan, adversary: adversaryPlan(config, plan) };
  },
  mapUserCode: (plan, change) => ({
    ...plan,
    ...(plan.code !== undefined && { code: change(plan.code) }),
    ...(plan.attacker && { attacker: { ...plan.attacker, code: change(plan.attacker.code) } }),
  }),
  inputsOf: ({ inputs }) => inputs,
  monitor: (plan) => new AgreementMonitor(plan),
  report: ({ plan, adversary }, records) => reportAgreement(plan, records, adversary?.strategy),
  search: agreementSearch,
  explore: exploreAgreement,
  inapplicableChecks: (config) => (isSynchronous(config.agreement) ? [] : ['synchrony']),
  view: agreementView,
};
