/** Validates JSON values from outside, which may contain large integers. */
import { LEVELS_READ_MAX, isArray, isPlainObject } from '../wire/values/plain.ts';
import { badShape } from '../wire/shape.ts';
import type { BigJson } from './json.ts';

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
