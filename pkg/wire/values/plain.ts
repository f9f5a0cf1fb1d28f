/**
 * The plain form of rich values: the data that both JSON and MessagePack (`wire/codec.ts`) carry unchanged. That is
 * null, booleans, finite numbers other than -0, well-formed strings, arrays without holes, and objects without the
 * keys `$`, `__proto__` and `toJSON`. Any other value is represented by a marker `{ $: kind, v: content }`.
 * `parts.ts` lists the kinds.
 */
/// <reference lib="es2024.string" />
import type { UnknownRecord, Json, JsonObject } from '../../core/json.ts';

/** The key that makes an object a marker. An ordinary object with this key is itself packed as a marker. */
export const MARKER_KEY = '$';

/**
 * The deepest nesting of plain data. Deeper values go into a table (see `pack.ts`), because they could overflow the
 * stack of `JSON.stringify` and of the codec.
 */
export const LEVELS_MAX = 250;

/** The deepest nesting that `unpack` accepts: a kind of `parts.ts` adds at most three levels, and the table two. */
export const LEVELS_READ_MAX = LEVELS_MAX + 5;

const BYTE_ORDER_MARK = 0xfeff;

/** A marker with content. Only the kind `undefined` has none. */
export function makeMarker(kind: string, content: Json): JsonObject {
  return { [MARKER_KEY]: kind, v: content };
}

/** Whether the object is not an instance of any class. */
export function isPlainObject(value: object): value is UnknownRecord {
  return Object.getPrototypeOf(value) === Object.prototype;
}

/** Whether a primitive is its own plain form. */
export function isPlainPrimitive(value: unknown): value is Json {
  if (typeof value === 'string') return value.isWellFormed();
  if (typeof value === 'number') return Number.isFinite(value) && (value !== 0 || 1 / value > 0);
  return typeof value === 'boolean' || value === null;
}

/** Codecs rename `__proto__`, call `toJSON`, and drop a byte order mark at the beginning of a long key. */
export function isPlainKey(key: string): boolean {
  if (key === MARKER_KEY || key === '__proto__' || key === 'toJSON') return false;
  return key.charCodeAt(0) !== BYTE_ORDER_MARK && key.isWellFormed();
}
