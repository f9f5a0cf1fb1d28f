/** Parses JSON text that comes from another process. */
import { isRecord, type Json, type JsonObject } from '../core/json.ts';
import { badShape } from './schema.ts';

/**
 * @param path The name of the value in error messages.
 * @throws {LabError} `ERR_BAD_SHAPE` for anything but the JSON text of an object.
 */
export function parseJsonObject(text: unknown, path: string): JsonObject {
  const value = parseJson(text, path);
  if (isRecord(value)) return value;
  throw badShape(value, path, 'an object');
}

function parseJson(text: unknown, path: string): Json {
  try {
    if (typeof text === 'string') return JSON.parse(text);
  } catch {
    // Reported below, like a value that is not a string.
  }
  throw badShape(text, path, 'a text of JSON');
}
