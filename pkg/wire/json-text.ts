/** Parses JSON text that comes from another process. */
import { isRecord, tryParseJson, type JsonObject } from '../core/json.ts';
import { badShape } from './schema.ts';

/**
 * @param path The name of the value in error messages.
 * @throws {LabError} `ERR_BAD_SHAPE` unless `text` is a JSON-encoded object.
 */
export function parseJsonObject(text: unknown, path: string): JsonObject {
  const value = typeof text === 'string' ? tryParseJson(text) : undefined;
  if (value === undefined) throw badShape(text, path, 'a JSON string');
  if (isRecord(value)) return value;
  throw badShape(value, path, 'an object');
}
