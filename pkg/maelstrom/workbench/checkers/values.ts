/** Equality, order and formatting of the values in histories, which may be any JSON. */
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

/** The key of a value in a Map: equal values have equal keys. A number is its own key. */
export type ValueKey = Integer | string;

/** The key of a value. It does not depend on the order of an object's keys. */
export function jsonKeyOf(value: BigJson): ValueKey {
  return isNumber(value) ? value : canonicalJson(value);
}

/** Numbers come first, ordered by size, then all other values, ordered by their text. */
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

/** An operation in the form that results contain. */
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

/** The value if it is a list, otherwise an empty list: checkers must not throw on invalid replies. */
export function jsonListOf(value: BigJson | undefined): readonly BigJson[] {
  return Array.isArray(value) ? (value as readonly BigJson[]) : [];
}

/** The value if it is an object, otherwise an empty one. */
export function jsonObjectOf(value: unknown): BigJsonObject {
  return isJsonObject(value) ? value : {};
}
