/** The payload of a rumor: which values are allowed, and their size. */
import type { Json } from '../core/json.ts';
import { LEVELS_READ_MAX, isArray, isPlainObject } from '../wire/values/plain.ts';

/** The bytes around a value: a type, a length, a comma. */
const OVERHEAD_BYTES = 2;
const NUMBER_BYTES = 8;

/** Whether a value may be a payload: JSON data that is not nested more deeply than the readers of the codec support. */
export function isPayload(value: unknown): value is Json {
  return isJsonAtDepth(value, 0);
}

/** The approximate size of a payload in bytes, on the wire and in memory. O(values): strings are not scanned. */
export function payloadBytes(payload: Json): number {
  if (typeof payload === 'string') return OVERHEAD_BYTES + payload.length;
  if (typeof payload === 'number') return OVERHEAD_BYTES + NUMBER_BYTES;
  if (typeof payload !== 'object' || payload === null) return OVERHEAD_BYTES;
  let bytes = OVERHEAD_BYTES;
  const hasKeys = !Array.isArray(payload);
  for (const [key, field] of Object.entries(payload)) {
    bytes += payloadBytes(field) + (hasKeys ? key.length + OVERHEAD_BYTES : 0);
  }
  return bytes;
}

function isJsonAtDepth(value: unknown, level: number): boolean {
  if (typeof value !== 'object') return ['string', 'number', 'boolean'].includes(typeof value);
  if (value === null) return true;
  if (level >= LEVELS_READ_MAX) return false;
  if (isArray(value)) return value.every((item) => isJsonAtDepth(item, level + 1));
  return (
    isPlainObject(value) && Object.values(value).every((item) => isJsonAtDepth(item, level + 1))
  );
}
