/**
 * Serializes values such as Maps and errors as JSON, for command lines, environment variables, and `util.serialize`.
 */
import { errorText } from '../../core/errors.ts';
import type { ValueOptions } from './options.ts';
import { packCopy } from './pack.ts';
import { ROOT_PATH, badValueError } from './value-path.ts';
import { unpack } from './unpack.ts';

/** @throws {LabError} the same errors as `packCopy`. */
export function serialize(value: unknown, options?: ValueOptions): string {
  return JSON.stringify(packCopy(value, options));
}

/**
 * @param text Untrusted input.
 * @throws {LabError} the same errors as `unpack`, or `ERR_BAD_VALUE` if the text isn't valid JSON.
 */
export function deserialize(text: string, options?: ValueOptions): unknown {
  return unpack(parseJson(text), options);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw badValueError(ROOT_PATH, `Invalid JSON: ${errorText(error)}`, error);
  }
}
