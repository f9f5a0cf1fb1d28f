/**
 * Validation rules that span several settings. Some rules are assumptions of the fault model, and the user can choose
 * to break those rules. The result is then labeled with the assumptions that were violated.
 *
 * To add a constraint, add `{ doc, reads, check }` to the kind's `rules.ts` or `rules/` folder. `check` reports a
 * problem by calling `refuse(path, message)`, and it's skipped if any setting in `reads` is invalid. Set `ofModel:
 * true` to let users override the constraint with `outsideModel: label`.
 */
import { withPeriod, capitalize, joinWords } from '../../../core/wording.ts';
import type { Experiment } from '../../experiment.ts';
import { type Path, type Problem, pathText, valueAt } from '../problem.ts';

/** The name of a setting or section, such as `agreement.f` or `nodes`. */
export type FieldName = string;

/** A constraint across several settings that are each valid on their own. */
export interface ConfigRule<E = Experiment> {
  /** States the rule, for `help SETTING`. Omitted if a setting's description already covers it. */
  readonly doc?: string;
  /** Every setting that `check` reads. The rule is skipped if any of them is invalid. */
  readonly reads: readonly FieldName[];
  /** Set if the rule checks an assumption of the fault model. `outsideModel: label` lets a run violate such rules. */
  readonly ofModel?: true;
  check(experiment: E, refuse: Reject): void;
}

/** A problem with a setting, for callers that need the description and the fix separately. */
export interface RuleViolation extends Pick<Problem, 'code'> {
  /** What's wrong, without advice on fixing it. Also used to label a run that's outside its fault model. */
  readonly text: string;
  /** Fixes that name a value. We suggest only the ones that would leave the experiment valid. */
  readonly options?: readonly FixOption[] | undefined;
  /** The advice to give if there are no options, or if none of them works. */
  readonly fix?: string | undefined;
}

export interface FixOption {
  /** An imperative phrase, such as `use 7 nodes`. */
  readonly text: string;
  /** The settings to change. `undefined` removes a setting. */
  readonly settings: Readonly<Record<FieldName, unknown>>;
}

/** The option of switching a setting to one of its other choices. */
export function useOption(field: FieldName, value: string): FixOption {
  return { text: `use ${value}`, settings: { [field]: value } };
}

/** The two ways to satisfy a condition such as n > 3f. */
export function resilienceOptions(
  field: FieldName,
  f: number,
  n: number,
  unit = 'nodes',
): readonly FixOption[] {
  return [
    { text: `lower f to ${f}`, settings: { [field]: f } },
    { text: `use ${n} ${unit}`, settings: { 'nodes.count': n } },
  ];
}

/** Reports a problem with a setting. The message says what's wrong and how to fix it. */
export interface Reject {
  (field: FieldName | Path, message: string | RuleViolation): void;
  /** Reports a problem without quoting the value, which is useful for a long list or a whole section. */
  withoutValue(field: FieldName | Path, message: string | RuleViolation): void;
}

/**
 * Runs a rule and returns the problems that it finds. Each message ends with a complete sentence.
 * @param works Whether a fix would solve the problem at this path without causing another one.
 */
export function checkRule<E>(
  rule: ConfigRule<E>,
  experiment: E,
  works: (option: FixOption, path: Path) => boolean = () => false,
): readonly Problem[] {
  return ruleViolationsOf(rule, experiment).map(({ text, fix, options = [], ...problem }) => {
    const advice = optionsText(options.filter((option) => works(option, problem.path))) ?? fix;
    const message = advice === undefined ? text : `${withPeriod(text)} ${capitalize(advice)}`;
    return { ...problem, message: withPeriod(message) };
  });
}

/** Joins the options without repeating a verb, as in `use mean, median, or select`. */
function optionsText(options: readonly FixOption[]): string | undefined {
  const phrases = options.map(({ text }, i) =>
    text.startsWith('use ') && options[i - 1]?.text.startsWith('use ') === true
      ? text.slice(4)
      : text,
  );
  return phrases.length === 0 ? undefined : joinWords(phrases, 'or');
}

type FieldViolation = RuleViolation & Pick<Problem, 'path' | 'value'>;

function ruleViolationsOf<E>(rule: ConfigRule<E>, experiment: E): readonly FieldViolation[] {
  const complaints: FieldViolation[] = [];
  const refuse: Reject = (field, message) => {
    const path = toPath(field);
    complaints.push({ path, value: valueAt(experiment, path), ...toRuleViolation(message) });
  };
  refuse.withoutValue = (field, message) =>
    complaints.push({ path: toPath(field), ...toRuleViolation(message) });
  rule.check(experiment, refuse);
  return complaints;
}

function toRuleViolation(message: string | RuleViolation): RuleViolation {
  return typeof message === 'string' ? { text: message } : message;
}

function toPath(field: FieldName | Path): Path {
  return typeof field === 'string' ? field.split('.') : field;
}

/** Describes each violated assumption of the fault model, prefixed with the path of its setting. */
export function conditionsBroken<E>(
  rules: readonly ConfigRule<E>[],
  experiment: E,
): readonly string[] {
  return rules
    .filter(({ ofModel }) => ofModel)
    .flatMap((rule) => ruleViolationsOf(rule, experiment))
    .map(({ path, text }) => `${pathText(path)}: ${text.replace(/\.$/, '')}`);
}

/** Joins the violated assumptions into a label for the result. Returns undefined if there are none. */
export function outsideModelLabel(broken: readonly string[]): string | undefined {
  return broken.length === 0 ? undefined : broken.join('; ');
}

/** Rejects a range whose bounds are reversed. `field` is the mapping that contains `min` and `max`. */
export function checkBounds(
  field: FieldName,
  { min, max }: { readonly min: number; readonly max: number },
  refuse: Reject,
): void {
  if (min > max) refuse(`${field}.max`, `must be at least min (${min}).`);
}
