/** The combinations that a sweep asks for, as plain data that is still to be validated. */
import { mapValues } from '../core/maps.ts';
import { setAt } from './overrides.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { addDependentDefaults } from './dependent-defaults.ts';
import { isMapping } from '../experiment/schema/problem.ts';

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
  const { sweep: _, fromFiles, ...data } = experiment;
  const read = fromFiles?.combinations ?? [];
  const choices = axesOf(experiment).reduce<readonly (readonly SweptValue[])[]>(
    (partial, { name, values }) =>
      partial.flatMap((base) => values.map((value) => [...base, { name, value }])),
    [[]],
  );
  return choices.map((values) => {
    // The values that name files are replaced by what was read from them.
    const files = read.find((each) =>
      values.every(
        ({ name, value }) =>
          !(name in each.values) || JSON.stringify(each.values[name]) === JSON.stringify(value),
      ),
    );
    const changes = [
      ...Object.entries(files?.fields ?? {}).map(([name, value]) => ({ name, value })),
      ...values.filter(({ name }) => files === undefined || !(name in files.values)),
    ];
    const combination = changes.reduce(withValue, { data });
    return { ...combination, data: withDefaults(combination.data), values };
  });
}

/** A section that's swept as a whole has lost the defaults that it had. */
function withDefaults(data: unknown): unknown {
  if (!isMapping(data)) return data;
  const copy = mapValues(data, (section) => (isMapping(section) ? { ...section } : section));
  addDependentDefaults(copy);
  return copy;
}

function withValue(
  base: Omit<Combination, 'values'>,
  { name, value }: SweptValue,
): Omit<Combination, 'values'> {
  if (base.problem !== undefined) return base;
  const outcome = setAt(base.data, name, value);
  return outcome.problem === undefined
    ? { data: outcome.value }
    : { data: undefined, problem: outcome.problem };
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
