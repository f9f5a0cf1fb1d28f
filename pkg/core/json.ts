/** Data that survives a round trip through JSON. Used for events, views, and commands. */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [key: string]: Json };

export type JsonObject = { readonly [key: string]: Json };

/** An object with string keys whose values haven't been validated yet. */
export type UnknownRecord = Readonly<Record<string, unknown>>;

/** Whether a value is an object other than null or an array. */
export function isRecord(value: Json | undefined): value is JsonObject;
export function isRecord(value: unknown): value is UnknownRecord;
export function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Lets us read the properties of any value as `unknown`. Null and undefined have none. */
export function propertiesOf(value: unknown): UnknownRecord {
  return Object(value);
}

/** Whether a value is anything but an object or a function. */
export function isPrimitive(value: unknown): boolean {
  return value === null || (typeof value !== 'object' && typeof value !== 'function');
}

/** Like `Array.isArray`, but narrows to `unknown[]` instead of `any[]`. */
export function isArray(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

/** Whether two values are deeply equal, ignoring key order. */
export function isSameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, i) => isSameJson(item, b[i]));
  if (!isRecord(a) || !isRecord(b)) return false;
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length &&
    keys.every((key) => Object.hasOwn(b, key) && isSameJson(a[key], b[key]))
  );
}

/** Returns a deep copy that keeps nested `undefined` values. This is several times faster than `structuredClone`. */
export function copyJson<T>(value: T): T;
export function copyJson(value: unknown): unknown {
  if (isArray(value)) return value.map(copyJson);
  if (!isRecord(value)) return value;
  const copy = { ...value };
  for (const key in copy) if (typeof copy[key] === 'object') copy[key] = copyJson(copy[key]);
  return copy;
}

/** Sets a field, even one named `__proto__`. A plain assignment to that name would change the prototype. */
export function setField<T>(object: Record<string, T>, key: string | number, value: T): void {
  if (key !== '__proto__') object[key] = value;
  else Object.defineProperties(object, Object.getOwnPropertyDescriptors({ [key]: value }));
}

/** Reads a field whose name comes from the user, and might be that of an inherited member such as `toString`. */
export function ownField<T>(object: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(object, key) ? object[key] : undefined;
}

/** Parses JSON, and returns undefined if the text is malformed. */
export function tryParseJson(text: string): Json | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
