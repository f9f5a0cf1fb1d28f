/**
 * Keeps a state's JSON in proportion to its objects. Writing an object out for every reference to it takes exponential
 * space for a DAG, so once a state has repeated enough, a reference becomes a string that says where the object is.
 * `_Shown` in `murmuration.py` does the same.
 */
import { isArray, type Json } from '../../core/json.ts';
import { memoizeWeakly } from '../../core/memoize.ts';
import type { RecordedState, StatePath, StateType } from './recorded-state.ts';

/** How many values a state can repeat in all. */
export const REPEATED_MAX = 10_000;

/** An object with at most this many values is always repeated. */
const SMALL_MAX = 20;

export const REFERENCE_PREFIX = '[Same as #';

/** Counts the values in a JSON tree, whose parts may be shared. */
export function sizeOf(json: Json | undefined): number {
  return typeof json === 'object' && json !== null ? sizeOfObject(json) : 1;
}

const sizeOfObject = memoizeWeakly((json: object): number =>
  Object.values(json).reduce((sum: number, part: Json) => sum + sizeOf(part), 1),
);

/** Returns the JSON for another reference to the object at `path`. */
export function repeatOf(json: Json, path: StatePath, room: number): Json {
  return sizeOf(json) <= Math.max(room, SMALL_MAX) ? json : referenceTo(path);
}

/** The path is written as a JSON Pointer. */
export function referenceTo(path: StatePath): string {
  const keys = path.map((key) => `/${String(key).replaceAll('~', '~0').replaceAll('/', '~1')}`);
  return `${REFERENCE_PREFIX}${keys.join('')}]`;
}

export function pathIn(reference: string): StatePath {
  const [, ...keys] = reference.slice(0, -1).split('/');
  return keys.map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
}

type Container = Record<string | number, Json | undefined>;

/** Returns a state's JSON with each reference replaced by its object, which is shared. The result can have cycles. */
export function withReferencesResolved({ state, types }: RecordedState): Json {
  const aliases: (readonly [parent: Container, key: string, path: StatePath])[] = [];
  const copyOf = (json: Json, { parts }: StateType = {}): Json => {
    if (parts === undefined || typeof json !== 'object' || json === null) return json;
    const copy = isArray(json) ? [...json] : { ...json };
    const fields: Container = Object(copy);
    for (const [key, type] of Object.entries(parts)) {
      if (!Object.hasOwn(copy, key)) continue;
      if (type.is === 'alias') aliases.push([fields, key, type.path ?? []]);
      else fields[key] = copyOf(fields[key] ?? null, type);
    }
    return copy;
  };
  const root = copyOf(state, types);
  for (const [parent, key, path] of aliases)
    parent[key] =
      path.reduce((part: Json | undefined, step) => Object(part)[step], root) ?? parent[key];
  return root;
}

/** Returns some of a state's fields, and the others that their references lead into. */
export function withReferencedFields(
  fields: readonly string[],
  types: StateType | undefined,
): readonly string[] {
  const all = new Set(fields);
  const visit = ({ is, path: [field] = [], parts = {} }: StateType = {}): void => {
    if (is === 'alias' && field !== undefined) all.add(String(field));
    for (const part of Object.values(parts)) visit(part);
  };
  for (const field of all) visit(types?.parts?.[field]);
  return [...all];
}
