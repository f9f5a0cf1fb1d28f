/** Helpers for comparing and formatting history values, which can be arbitrary JSON. */
import {
  isJsonObject,
  compareNumbers,
  jsonText,
  type Integer,
  type BigJson,
  type BigJsonObject,
  canonicalJson,
} from '../../json.ts';
import type { Op } from '../history.ts';

/** A `Map` key for a value. Equal values have equal keys, and a number is its own key. */
export type ValueKey = Integer | string;

/** Returns the `Map` key for a value. The order of an object's properties doesn't matter. */
export function jsonKeyOf(value: BigJson): ValueKey {
  return isNumber(value) ? value : canonicalJson(value);
}

/** Sorts numbers first, in numeric order, followed by all other values in order of their JSON text. */
export function compareValues(a: BigJson, b: BigJson): number {
  if (isNumber(a) && isNumber(b)) return compareNumbers(a, b);
  if (isNumber(a)) return -1;
  if (isNumber(b)) return 1;
  const [left, right] = [jsonText(a), jsonText(b)];
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

function isNumber(value: BigJson): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}

/** Converts an operation to the JSON form used in results. */
export function opToJson(op: Op): BigJsonObject {
  const { index, process, type, f, value, time, error, final, node } = op;
  return {
    process,
    type,
    f,
    value,
    index,
    time,
    ...(error === undefined ? {} : { error }),
    ...(final === undefined ? {} : { 'final?': true }),
    ...(node === undefined ? {} : { node }),
  };
}

/** Formats a string without quotes, and any other value as JSON. */
export function textOrJson(value: BigJson | undefined): string {
  return typeof value === 'string' ? value : jsonText(value ?? null);
}

/** Formats null as Jepsen's `nil`, and any other value as JSON. */
export function nilOrJson(value: BigJson): string {
  return value === null ? 'nil' : jsonText(value);
}

/** Returns the value if it's an array, or else an empty array, so that checkers don't throw on invalid responses. */
export function jsonListOf(value: BigJson | undefined): readonly BigJson[] {
  return Array.isArray(value) ? (value as readonly BigJson[]) : [];
}

/** Returns the value if it's an object, or else an empty object. */
export function jsonObjectOf(value: unknown): BigJsonObject {
  return isJsonObject(value) ? value : {};
}
