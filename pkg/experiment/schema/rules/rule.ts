/**
 * Rules that span several fields of an experiment. A rule that is a condition of the model may be broken on
 * request; the result then carries a label that names the broken conditions.
 */
import type { Experiment } from '../../experiment.ts';
import { type Path, type Problem, pathText, valueAt } from '../problem.ts';

/** A field or a section: `agreement.f`, `nodes`. */
export type FieldName = string;

/** A condition on several fields, each of which is valid by itself. */
export interface ConfigRule<E = Experiment> {
  /** The rule as a sentence, for `docs/config.md`. Absent where the description of a field says the same. */
  readonly doc?: string;
  /** Everything that `check` reads. The rule is skipped if one of these is invalid. */
  readonly reads: readonly FieldName[];
  /** Set if the rule is a condition of the model. */
  readonly ofModel?: true;
  check(experiment: E, refuse: Refuse): void;
}

/** Reports a problem with a field. The message says what is wrong, and after a semicolon how to fix it. */
export interface Refuse {
  (field: FieldName | Path, message: string): void;
  /** Does not quote the value of the field, such as a long list or a whole section. */
  withoutValue(field: FieldName | Path, message: string): void;
}

/** Runs one rule. */
export function checkRule<E>(rule: ConfigRule<E>, experiment: E): readonly Problem[] {
  const problems: Problem[] = [];
  const refuse: Refuse = (field, message) => {
    const path = toPath(field);
    problems.push({ path, value: valueAt(experiment, path), message });
  };
  refuse.withoutValue = (field, message) => problems.push({ path: toPath(field), message });
  rule.check(experiment, refuse);
  return problems;
}

function toPath(field: FieldName | Path): Path {
  return typeof field === 'string' ? field.split('.') : field;
}

/** Each broken condition of the model, as a sentence that begins with its field. */
export function conditionsBroken<E>(
  rules: readonly ConfigRule<E>[],
  experiment: E,
): readonly string[] {
  return (
    rules
      .filter(({ ofModel }) => ofModel)
      .flatMap((rule) => checkRule(rule, experiment))
      // The fix is only for users who broke the condition by accident.
      .map(({ path, message }) => `${pathText(path)}: ${message.split('; ')[0]}`)
  );
}

/** Joins broken conditions into the label of a result; undefined if there are none. */
export function outsideModelLabel(broken: readonly string[]): string | undefined {
  return broken.length === 0 ? undefined : broken.join('; ');
}

/** Refuses a range whose bounds are in the wrong order. @param field The mapping that has `min` and `max`. */
export function checkBounds(
  field: FieldName,
  { min, max }: { readonly min: number; readonly max: number },
  refuse: Refuse,
): void {
  if (min > max) refuse(`${field}.max`, `must not be below min, which is ${min}`);
}
