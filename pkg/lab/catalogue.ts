/** Lists the models, topologies, and other choices for an experiment file, with one line of help for each. */
import { supportsRule } from '../algorithms/agreement/models/algorithm.ts';
import { ALGORITHMS } from '../algorithms/agreement/models/registry.ts';
import { modelRequirementText } from '../algorithms/agreement/models/requirement.ts';
import { NEIGHBOUR_RULES } from '../algorithms/agreement/neighbour-rules.ts';
import { isAverage, MODELS, type RuleName, RULES } from '../algorithms/agreement/plan.ts';
import { AVERAGING_RULES } from '../algorithms/agreement/rules.ts';
import { ADVERSARIES } from '../faults/adversaries/registry.ts';
import { TOPOLOGIES } from '../algorithms/topology/spec.ts';
import { KIND_LIST } from '../kinds/kind-lookup.ts';

interface PlainEntry {
  readonly name: string;
  /** The entry's category within its list. Empty if the list has no categories. */
  readonly kind: string;
  readonly doc: string;
}

interface ModelEntry extends PlainEntry {
  /** The built-in rules that the model supports. */
  readonly rules: readonly string[];
  readonly defaultRule: string;
  readonly customRules: boolean;
  /** The condition on n and f, such as `n > 3f`. */
  readonly requirement: string;
}

interface RuleEntry extends PlainEntry {
  /** The models that support the rule. */
  readonly models: readonly string[];
}

export type CatalogueEntry = PlainEntry | ModelEntry | RuleEntry;

/** How the lists refer to a custom rule. */
export const CUSTOM_RULE_NAME = '{file: ...}';

/** The lists by topic, in display order. */
export const CATALOGUE = {
  experiments: KIND_LIST.map(([name, { doc }]) => ({ name, kind: '', doc })),
  models: Object.values(ALGORITHMS).map((algorithm): ModelEntry => ({
    name: algorithm.model,
    kind: algorithm.timing,
    doc: algorithm.doc,
    rules: algorithm.rules,
    defaultRule: algorithm.rules[0],
    customRules: supportsRule(algorithm, 'own'),
    requirement: modelRequirementText(algorithm),
  })),
  rules: [
    ...RULES.map((name) => ({
      name,
      kind: isAverage(name) ? 'complete graph' : 'sync-graph',
      doc: (isAverage(name) ? AVERAGING_RULES[name] : NEIGHBOUR_RULES[name]).summary,
      models: modelsSupporting(name),
    })),
    {
      name: CUSTOM_RULE_NAME,
      kind: 'any graph',
      doc: 'a custom rule written in JavaScript or TypeScript',
      models: modelsSupporting('own'),
    },
  ],
  adversaries: ADVERSARIES.map(([name, { kind, doc }]) => ({ name, kind, doc })),
  topologies: Object.entries(TOPOLOGIES).map(([name, doc]) => ({ name, kind: '', doc })),
  checks: KIND_LIST.flatMap(([kind, { checks }]) =>
    checks.map(({ name, doc }) => ({ name, kind, doc })),
  ),
} as const satisfies Readonly<Record<string, readonly CatalogueEntry[]>>;

export type CatalogueName = keyof typeof CATALOGUE;

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- CATALOGUE has no other keys
export const CATALOGUE_NAMES = Object.keys(CATALOGUE) as readonly CatalogueName[];

function modelsSupporting(rule: RuleName): readonly string[] {
  return MODELS.filter((model) => supportsRule(ALGORITHMS[model], rule));
}
