/** Lists an experiment's settings by walking the schema, and proposes other values for each setting. */
import { branches, branchesFor, experimentJsonSchema } from '../../../pkg/config/schema.ts';
import type { SchemaNode } from '../../../pkg/config/schema.ts';
import { isRecord, isSameJson } from '../../../pkg/core/json.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

export interface Setting {
  readonly path: string;
  readonly schema: SchemaNode;
  /** The value in the experiment, after defaults are applied. */
  readonly value: unknown;
}

/**
 * Lists the settings in every section of the experiment. A list, a union, or an omitted section counts as one setting.
 * If a union's current value is an object, that object's fields are listed too.
 */
export function settingsOf(config: ExperimentConfig): readonly Setting[] {
  return fieldsOf(experimentJsonSchema(), config, '');
}

function fieldsOf(section: SchemaNode, data: unknown, prefix: string): readonly Setting[] {
  if (!isRecord(data)) return [];
  const mapping = branchesFor(section, data)
    .flatMap((branch) => branchesFor(branch, data))
    .find(({ properties }) => properties && Object.keys(data).every((key) => key in properties));
  return Object.entries(mapping?.properties ?? {}).flatMap(([key, schema]) => {
    // Skip constants. A constant only identifies a branch of a union, so it can't be changed by itself.
    if (typeof schema !== 'object' || schema.const !== undefined) return [];
    const setting = { path: `${prefix}${key}`, schema, value: data[key] };
    const fields = fieldsOf(schema, setting.value, `${setting.path}.`);
    return schema.properties !== undefined && fields.length > 0 ? fields : [setting, ...fields];
  });
}

/** Lists the paths of all settings for one kind of experiment, without descending into unions or lists. */
export function pathsOfKind(experiment: string): readonly string[] {
  return branchesFor(experimentJsonSchema(), { experiment }).flatMap((kind) => pathsIn(kind, ''));
}

function pathsIn({ properties = {} }: SchemaNode, prefix: string): readonly string[] {
  return Object.entries(properties).flatMap(([key, schema]) => {
    if (typeof schema !== 'object' || schema.const !== undefined) return [];
    return schema.properties === undefined
      ? [`${prefix}${key}`]
      : pathsIn(schema, `${prefix}${key}.`);
  });
}

/** Proposes alternative values for a number, boolean, or enum setting. Returns an empty list for other types. */
export function otherValues({ schema, value }: Setting): readonly unknown[] {
  const values = branches(schema)
    .flatMap(branches)
    .flatMap((branch): readonly unknown[] => {
      if (branch.enum !== undefined) return branch.enum;
      if (branch.const !== undefined) return [branch.const];
      if (branch.type === 'boolean') return value === undefined ? [true] : [true, false];
      return branch.type === 'integer' || branch.type === 'number' ? numbers(branch, value) : [];
    });
  return [...new Set(values)].filter((other) => !isSameJson(other, value));
}

/** Proposes values for a numeric setting. Smaller values generally come first, because they make for shorter runs. */
function numbers(schema: SchemaNode, value: unknown): readonly number[] {
  const { minimum = -Infinity, maximum = Infinity, exclusiveMaximum, type } = schema;
  if (type === 'number' && Number(exclusiveMaximum ?? maximum) <= 1) return [0.3, 0.01, 0.9];
  const near =
    typeof value === 'number' && value !== 0
      ? [value / 2, value / 1000, value + 1, value * 10]
      : [1, 2, 50, 3000];
  return near
    .map((number) => (type === 'integer' ? Math.ceil(number) : number))
    .map((number) => Math.min(maximum, Math.max(minimum, number)));
}
