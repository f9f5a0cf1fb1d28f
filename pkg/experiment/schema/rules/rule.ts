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

/** A problem with a field, for callers that need its parts separately. */
export interface Complaint extends Pick<Problem, 'code'> {
  /** What's wrong. A run outside its fault model is labeled with this, without the fix. */
  readonly text: string;
  readonly fix?: string | undefined;
}

/** Reports a problem with a field. The message says what's wrong and how to fix it. */
export interface Refuse {
  (field: FieldName | Path, message: string | Complaint): void;
  /** Does not quote the value of the field, such as a long list or a whole section. */
  withoutValue(field: FieldName | Path, message: string | Complaint): void;
}

/** Runs one rule. */
export function checkRule<E>(rule: ConfigRule<E>, experiment: E): readonly Problem[] {
  return complaintsOf(rule, experiment).map(({ text, fix, ...problem }) => ({
    ...problem,
    message: fix === undefined ? text : `${text}; ${fix}`,
  }));
}

type FieldComplaint = Complaint & Pick<Problem, 'path' | 'value'>;

function complaintsOf<E>(rule: ConfigRule<E>, experiment: E): readonly FieldComplaint[] {
  const complaints: FieldComplaint[] = [];
  const refuse: Refuse = (field, message) => {
    const path = toPath(field);
    complaints.push({ path, value: valueAt(experiment, path), ...toComplaint(message) });
  };
  refuse.withoutValue = (field, message) =>
    complaints.push({ path: toPath(field), ...toComplaint(message) });
  rule.check(experiment, refuse);
  return complaints;
}

function toComplaint(message: string | Complaint): Complaint {
  return typeof message === 'string' ? { text: message } : message;
}

function toPath(field: FieldName | Path): Path {
  return typeof field === 'string' ? field.split('.') : field;
}

/** Each broken condition of the model, as a sentence that begins with its field. */
export function conditionsBroken<E>(
  rules: readonly ConfigRule<E>[],
  experiment: E,
): readonly string[] {
  return rules
    .filter(({ ofModel }) => ofModel)
    .flatMap((rule) => complaintsOf(rule, experiment))
    .map(({ path, text }) => `${pathText(path)}: ${text}`);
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
