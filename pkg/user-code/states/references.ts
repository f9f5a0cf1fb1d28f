/**
 * Keeps a state's JSON in proportion to its objects. Writing an object out for every reference to it takes exponential
 * space for a DAG, so once a state has repeated enough, a reference becomes a string that says where the object is.
 * `_Shown` in `murmuration.py` does the same.
 */
import { isArray, ownField, type Json } from '../../core/json.ts';
import { getOrInsert, mapValues } from '../../core/maps.ts';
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

/** Returns the JSON for another reference to the object at `path`. The path is written as a JSON Pointer. */
export function repeatOf(json: Json, path: StatePath, room: number): Json {
  if (sizeOf(json) <= Math.max(room, SMALL_MAX)) return json;
  const keys = path.map((key) => `/${String(key).replaceAll('~', '~0').replaceAll('/', '~1')}`);
  return `${REFERENCE_PREFIX}${keys.join('')}]`;
}

export function pathIn(reference: string): StatePath {
  const [, ...keys] = reference.slice(0, -1).split('/');
  return keys.map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
}

/** Returns a state's JSON with each reference replaced by its object, which is shared rather than copied. */
export function withReferencesResolved(root: RecordedState): Json {
  const resolved = new Map<object, Json>();
  const resolve = ({ state, types }: RecordedState): Json => {
    if (types?.is === 'alias' && state !== '[Circular]') {
      const target = (types.path ?? []).reduce(recordedPart, root);
      return target.state === null ? state : resolve(target);
    }
    if (types?.parts === undefined || typeof state !== 'object' || state === null) return state;
    const part = (_: unknown, key: string | number): Json =>
      resolve(recordedPart({ state, types }, key));
    return getOrInsert(resolved, state, () =>
      isArray(state) ? state.map(part) : mapValues(state, part),
    );
  };
  return resolve(root);
}

function recordedPart({ state, types }: RecordedState, key: string | number): RecordedState {
  const parts: Readonly<Record<string, Json>> = Object(state);
  const type: StateType | undefined = ownField(types?.parts ?? {}, String(key));
  return { state: ownField(parts, String(key)) ?? null, types: type };
}
