/**
 * JSON as Maelstrom reads and writes it, with integers of any size. JavaScript numbers represent integers exactly only
 * up to 2^53, but programs in other languages use ids and offsets of 64 bits, so larger integers are a `bigint` here.
 * Every integer has exactly one representation, so equal integers are equal by `===` and in a `Map`. Fractions are
 * doubles, as in Maelstrom.
 */

import { LEVELS_READ_MAX, isPlainObject } from '../wire/values/plain.ts';
import { badShape } from '../wire/schema.ts';
import { isRecord, isArray } from '../core/json.ts';

/** Like `Json` of `core/json.ts`, but an integer may be a `bigint`. */
export type BigJson =
  | null
  | boolean
  | number
  | bigint
  | string
  | readonly BigJson[]
  | { readonly [key: string]: BigJson };

export type BigJsonObject = { readonly [key: string]: BigJson };

/** An integer. It is a `bigint` exactly when it is not safe as a `number`. */
export type Integer = number | bigint;

/**
 * A whole number that was written with a fraction or an exponent, such as `12.0`. Like most languages, Maelstrom
 * distinguishes it from the integer 12: it is not an integer, and never equals one. JavaScript has only one kind of
 * number, so the runner wraps it in this class. Code that does not know the class sees an empty object.
 */
export class Double {
  readonly #value: number;

  constructor(value: number) {
    this.#value = value;
  }

  /** Equal numbers have equal texts, however they were written. */
  toString(): string {
    return `${this.#value}.0`;
  }

  /** Makes `JSON.stringify` throw, as it does for large integers: only `jsonText` keeps the fraction. */
  toJSON(): bigint {
    return BigInt(this.#value);
  }
}

/** Whether a parsed value is a JSON object. A `Double` is an object only to JavaScript. */
export function isJsonObject(value: unknown): value is BigJsonObject {
  return isRecord(value) && !(value instanceof Double);
}

/** Only a text with this many digits in a row can contain an unsafe integer. */
const UNSAFE_DIGITS_MIN = 16;

/**
 * Protects numbers from `JSON.parse` and `JSON.stringify`: a number that they would change passes through them as a
 * string that begins with this mark. Real strings that begin with the mark get a second one. JSON has only one way to
 * write this character, `ESCAPED_MARK`.
 */
const MARK = '\u0001';
const ESCAPED_MARK = '\\u0001';

/** Matches strings, including keys, and numbers that JavaScript may change. */
const STRINGS_AND_NUMBERS =
  /"(?<text>[^"\\]*(?:\\.[^"\\]*)*)"(?<key>\s*:)?|-?\d+(?:\.\d+(?:[eE][+-]?\d+)?|[eE][+-]?\d+)|-?\d{16,}/g;
/** Only a text that matches this can contain a whole number with a fraction or an exponent. */
const WHOLE_DOUBLE = /\d(?:\.0+(?!\d)|[eE][+-]?\d|\.\d+[eE])/;
/** Matches strings that begin with the mark. A quotation mark after a backslash does not begin a string. */
const MARKED_STRINGS =
  /(?<!\\)"\\u0001(?:(?<number>-?\d+(?:\.0)?)|(?<text>\\u0001(?:[^"\\]|\\.)*))"(?!:)/g;

/**
 * Parses JSON without rounding integers. As with `JSON.parse`, the caller chooses the type.
 * @throws {SyntaxError} when the text is not JSON.
 */
export function parseJson(text: string): ReturnType<typeof JSON.parse> {
  const value: BigJson = JSON.parse(text);
  return hasLongNumber(text) ? parseMarked(text, value, isUnsafeInteger) : value;
}

/**
 * Like `parseJson`, but whole numbers with a fraction or an exponent become a `Double`, so that they differ from
 * integers.
 * @throws {SyntaxError} when the text is not JSON.
 */
export function parseWithDoubles(text: string): ReturnType<typeof JSON.parse> {
  const value: BigJson = JSON.parse(text);
  const suspicious = WHOLE_DOUBLE.test(text) || hasLongNumber(text);
  return suspicious
    ? parseMarked(text, value, (token) => isUnsafeInteger(token) || isWholeDouble(token))
    : value;
}

/**
 * Writes JSON, with a `bigint` as an integer, and a `Double` with its fraction.
 * @param indent Spaces per level; absent: everything in one line.
 */
export function jsonText(value: unknown, indent?: number): string {
  try {
    return JSON.stringify(value, null, indent);
  } catch (error) {
    // Such numbers are rare, so ordinary messages take the fast path above.
    if (!(error instanceof TypeError)) throw error;
    return JSON.stringify(value, markingReplacer, indent).replaceAll(
      MARKED_STRINGS,
      (_, number: string | undefined, text: string) => number ?? `"${text}"`,
    );
  }
}

/** JSON with sorted keys: two values are equal exactly when their canonical texts are. */
export function canonicalJson(value: BigJson): string {
  if (typeof value !== 'object' || value === null || value instanceof Double)
    return jsonText(value);
  if (isJsonList(value)) return `[${value.map(canonicalJson).join(',')}]`;
  const entries = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([key, item]) => `${jsonText(key)}:${canonicalJson(item)}`).join(',')}}`;
}

export function isJsonList(value: BigJson): value is readonly BigJson[] {
  return Array.isArray(value);
}

export function isInteger(value: unknown): value is Integer {
  return typeof value === 'bigint' || Number.isSafeInteger(value);
}

/** `value + 1`, as a `bigint` only if it is not safe as a `number`. */
export function successor(value: Integer): Integer {
  if (typeof value === 'number' && value < Number.MAX_SAFE_INTEGER) return value + 1;
  const next = BigInt(value) + 1n;
  return Number.isSafeInteger(Number(next)) ? Number(next) : next;
}

export function maxInteger(a: Integer, b: Integer): Integer {
  return a < b ? b : a;
}

/** A comparator for sorting. It is exact, also between the two kinds of numbers. */
export function compareNumbers(a: Integer, b: Integer): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/**
 * Whether the text has `UNSAFE_DIGITS_MIN` digits in a row. Checks only the positions at which a long number would have
 * to end, and goes back from there. A regular expression would read every digit several times, which takes as long as
 * parsing.
 */
function hasLongNumber(text: string): boolean {
  for (let end = UNSAFE_DIGITS_MIN - 1; end < text.length;) {
    let digits = 0;
    while (digits < UNSAFE_DIGITS_MIN && isDigit(text.charCodeAt(end - digits))) digits++;
    if (digits === UNSAFE_DIGITS_MIN) return true;
    end += UNSAFE_DIGITS_MIN - digits;
  }
  return false;
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}

/**
 * Parses the text again, with the numbers protected for which `needsMark` holds.
 * @param value The result of `JSON.parse`, which is returned if nothing needs a mark.
 */
function parseMarked(text: string, value: BigJson, needsMark: (token: string) => boolean): BigJson {
  const marked = text.replaceAll(STRINGS_AND_NUMBERS, (token, inner?: string, key?: string) => {
    if (inner === undefined) return needsMark(token) ? `"${ESCAPED_MARK}${token}"` : token;
    const isMarked = key === undefined && inner.startsWith(ESCAPED_MARK);
    return isMarked ? `"${ESCAPED_MARK}${inner}"` : token;
  });
  return marked === text ? value : JSON.parse(marked, unmarkingReviver);
}

/** Whether the token is an integer that `JSON.parse` may round. */
function isUnsafeInteger(token: string): boolean {
  return !FRACTION.test(token) && !Number.isSafeInteger(Number(token));
}

/** Whether the token has a fraction or an exponent, but `JSON.parse` would make a safe integer of it. */
function isWholeDouble(token: string): boolean {
  return FRACTION.test(token) && Number.isSafeInteger(Number(token));
}

const FRACTION = /[.eE]/;

function unmarkingReviver(_key: string, value: BigJson): unknown {
  if (typeof value !== 'string' || !value.startsWith(MARK)) return value;
  const text = value.slice(MARK.length);
  if (text.startsWith(MARK)) return text;
  return FRACTION.test(text) ? new Double(Number(text)) : BigInt(text);
}

/** @param value For a `Double` this is already the result of its `toJSON`. */
function markingReplacer(
  this: Readonly<Record<string, unknown>>,
  key: string,
  value: unknown,
): unknown {
  const original = this[key];
  if (original instanceof Double || typeof value === 'bigint') return `${MARK}${String(original)}`;
  return typeof value === 'string' && value.startsWith(MARK) ? `${MARK}${value}` : value;
}

/**
 * Validates a value that a node stores and forwards without looking into it.
 * @throws {LabError} `ERR_BAD_SHAPE`, also when it is nested more deeply than the readers of the codec support.
 */
export function asJson(value: unknown, path: string): BigJson {
  if (!isJsonAtLevel(value, 0)) throw badShape(value, path, 'data of JSON');
  return value;
}

function isJsonAtLevel(value: unknown, level: number): value is BigJson {
  if (value === null) return true;
  if (typeof value !== 'object') {
    return ['string', 'number', 'bigint', 'boolean'].includes(typeof value);
  }
  if (level >= LEVELS_READ_MAX) return false;
  if (isArray(value)) return value.every((item) => isJsonAtLevel(item, level + 1));
  return (
    isPlainObject(value) && Object.values(value).every((item) => isJsonAtLevel(item, level + 1))
  );
}
