/** The combinations that a sweep asks for, as plain data that is still to be validated. */
import { setAt } from './overrides.ts';
import type { Experiment } from '../experiment.ts';

/** Most combinations of one sweep. */
export const COMBINATIONS_MAX = 2000;

export interface SweptValue {
  /** The path as the file has it: `nodes.count`. */
  readonly name: string;
  readonly value: unknown;
}

/** One combination. */
export interface Combination {
  readonly values: readonly SweptValue[];
  /** The experiment with these values; undefined if a value cannot be set, for the reason `problem`. */
  readonly data: unknown;
  readonly problem?: string;
}

/** The fields that vary, in the order of the file. */
export function axesOf({ sweep }: Pick<Experiment, 'sweep'>): readonly SweptField[] {
  return Object.entries(sweep ?? {}).flatMap(([name, values]) =>
    typeof values === 'object' ? [{ name, values: listOf(values) }] : [],
  );
}

export interface SweptField {
  readonly name: string;
  readonly values: readonly unknown[];
}

/** The number of combinations, computed without listing them. */
export function combinationCount({ sweep }: Pick<Experiment, 'sweep'>): number {
  return Object.values(sweep ?? {}).reduce<number>(
    (product, values) => (typeof values === 'object' ? product * lengthOf(values) : product),
    1,
  );
}

/** All combinations; the last field varies fastest. */
export function combinationsOf(experiment: Experiment): readonly Combination[] {
  const { sweep: _, ...data } = experiment;
  return axesOf(experiment).reduce<readonly Combination[]>(
    (partial, { name, values }) =>
      partial.flatMap((base) => values.map((value) => withValue(base, { name, value }))),
    [{ values: [], data }],
  );
}

function withValue(base: Combination, swept: SweptValue): Combination {
  const values = [...base.values, swept];
  if (base.problem !== undefined) return { ...base, values };
  const outcome = setAt(base.data, swept.name, swept.value);
  return outcome.problem === undefined
    ? { values, data: outcome.value }
    : { values, data: undefined, problem: outcome.problem };
}

type Values =
  readonly unknown[] | { readonly from: number; readonly to: number; readonly step: number };

function lengthOf(values: Values): number {
  if (!('from' in values)) return values.length;
  const { from, to, step } = values;
  return Math.max(0, Math.floor((to - from) / step + 1e-9) + 1);
}

/**
 * A range counts its steps and rounds to twelve digits: 0.1 three times is 0.3. A range too long for any sweep
 * is truncated.
 */
function listOf(values: Values): readonly unknown[] {
  if (!('from' in values)) return values;
  const { from, step } = values;
  const length = Math.min(lengthOf(values), COMBINATIONS_MAX + 1);
  return Array.from({ length }, (_, index) => Number((from + index * step).toPrecision(12)));
}
