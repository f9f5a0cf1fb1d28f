/** Packs and unpacks the primitives that plain data cannot hold. */
import type { Json } from '../../core/json.ts';
import { MARKER_KEY, isPlainPrimitive, makeMarker } from './plain.ts';
import { badValueError, unencodableError, type ValuePath } from './value-path.ts';

const SPECIAL_NUMBERS: ReadonlyMap<unknown, number> = new Map([
  ['NaN', NaN],
  ['Infinity', Infinity],
  ['-Infinity', -Infinity],
  ['-0', -0],
]);

/** BigInts are encoded in hexadecimal because parsing 10 MB of hex digits takes 24 ms, compared to 2 s for decimal. */
const HEXADECIMAL = /^-?[0-9a-f]+$/;

/** @throws {LabError} `ERR_UNENCODABLE` for a symbol. */
export function packPrimitive(value: unknown, path: ValuePath): Json {
  if (isPlainPrimitive(value)) return value;
  if (value === undefined) return { [MARKER_KEY]: 'undefined' };
  if (typeof value === 'number')
    return makeMarker('number', Object.is(value, -0) ? '-0' : `${value}`);
  if (typeof value === 'bigint') return makeMarker('bigint', value.toString(16));
  if (typeof value === 'string') return packText(value);
  throw unencodableError(path, `A ${typeof value} can't be serialized`);
}

/** Packs a string. If it has a lone surrogate, which UTF-8 can't represent, we escape it by JSON-encoding it. */
export function packText(text: string): Json {
  return text.isWellFormed() ? text : makeMarker('text', JSON.stringify(text));
}

export function unpackNumber(content: unknown, path: ValuePath): number {
  const number = SPECIAL_NUMBERS.get(content);
  if (number === undefined) throw badValueError(path, 'Expected NaN, Infinity, -Infinity, or -0');
  return number;
}

export function unpackBigInt(content: unknown, path: ValuePath): bigint {
  if (typeof content !== 'string' || !HEXADECIMAL.test(content)) {
    throw badValueError(path, 'A bigint must be encoded as hexadecimal digits');
  }
  const negative = content.startsWith('-');
  try {
    const magnitude = BigInt(`0x${negative ? content.slice(1) : content}`);
    return negative ? -magnitude : magnitude;
  } catch (error) {
    throw badValueError(path, 'The bigint is too large', error);
  }
}

export function unpackText(content: unknown, path: ValuePath): string {
  try {
    const text: unknown = typeof content === 'string' ? JSON.parse(content) : undefined;
    if (typeof text === 'string') return text;
  } catch (error) {
    throw badValueError(path, 'Expected a JSON-encoded string', error);
  }
  throw badValueError(path, 'Expected a JSON-encoded string');
}
