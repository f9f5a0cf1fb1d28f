/**
 * Converts the values of user code to plain data, which can travel in a message and be stored in a trace. Messages are
 * converted strictly, and states leniently, as snapshots.
 */
import { isRecord, type Json, type JsonObject } from '../core/json.ts';
import { isArray } from '../wire/values/plain.ts';

/**
 * @returns a deep copy.
 * @throws {TypeError} that names the path of the first part that is not plain data.
 */
export function toPlainData(value: unknown, path: string): Json {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'object') return toPlainObject(value, path);
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  const isNamed = value === undefined || typeof value === 'number';
  const what = isNamed ? String(value) : `a ${typeof value}`;
  throw new TypeError(`${path} is ${what}, which no message can carry`);
}

const ADVICE: Readonly<Record<string, string>> = {
  Map: 'send Object.fromEntries(map)',
  Set: 'send [...set]',
  Date: 'send date.getTime()',
};

function toPlainObject(value: object, path: string): Json {
  if (Array.isArray(value)) return value.map((item, i) => toPlainData(item, `${path}[${i}]`));
  const kind = Object.prototype.toString.call(value).slice(8, -1);
  if (kind !== 'Object') {
    const advice = ADVICE[kind] === undefined ? '' : `: ${ADVICE[kind]}`;
    throw new TypeError(`${path} is a ${kind}, which no message can carry${advice}`);
  }
  const copy: Record<string, Json> = {};
  for (const [key, item] of Object.entries(value)) {
    if (item !== undefined) copy[key] = toPlainData(item, `${path}.${key}`);
  }
  return copy;
}

/**
 * Takes a JSON snapshot of any value; sets and maps become lists.
 * @param before The previous snapshot. Its unchanged parts are reused, so that `===` detects a change.
 */
export function takeSnapshot(value: unknown, before?: Json): Json {
  if (value === null || value === undefined) return null;
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  if (typeof value === 'bigint') return `${value}`;
  if (typeof value !== 'object') return `[${typeof value}]`;
  if (Array.isArray(value)) return snapshotList(value, before);
  const old = isRecord(before) ? before : undefined;
  if (isMapping(value)) return snapshotObject(value, old);
  const kind = Object.prototype.toString.call(value).slice(8, -1);
  // The value comes from another context, so `instanceof Date` fails.
  if (kind === 'Date') return JSON.parse(JSON.stringify(value));
  if ((kind === 'Set' || kind === 'Map') && isIterable(value))
    return snapshotList([...value], before);
  return snapshotObject(value, old);
}

/**
 * The part of a state that invariants read.
 * @param fields Absent: the whole state.
 */
export function watchedPart(state: unknown, fields: readonly string[] | undefined): unknown {
  if (fields === undefined || typeof state !== 'object' || state === null) return state;
  const part: Record<string, unknown> = {};
  for (const field of fields) if (field in state) part[field] = Reflect.get(state, field);
  return part;
}

/**
 * A cheap test for plain objects, the common case. Those of other contexts have another
 * `Object.prototype`.
 */
function isMapping(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Copies nothing unless something has changed, because large states are compared after every event. */
function snapshotObject(value: object, old: JsonObject = {}): Json {
  const keys = Object.keys(value);
  let copy: Record<string, Json> | undefined;
  for (const key of keys) {
    const was = old[key];
    const item = takeSnapshot(Reflect.get(value, key), was);
    if (item !== was) (copy ??= { ...old })[key] = item;
  }
  const now = copy ?? old;
  if (Object.keys(now).length === keys.length) return now;
  // Some fields are gone.
  return Object.fromEntries(keys.map((key) => [key, now[key] ?? null]));
}

function snapshotList(list: readonly unknown[], before: Json | undefined): Json {
  const old = isArray(before) ? before : undefined;
  const copy = list.map((item, i) => takeSnapshot(item, old?.[i]));
  const isSame = old?.length === copy.length && copy.every((item, i) => item === old[i]);
  return isSame ? old : copy;
}

function isIterable(value: object): value is Iterable<unknown> {
  return Symbol.iterator in value;
}

/** The kind under which a message is counted. */
export function kindOfBody(body: Json): string {
  if (!isRecord(body)) return 'message';
  const kind: unknown = Reflect.get(body, 'kind');
  return typeof kind === 'string' ? kind : 'message';
}
