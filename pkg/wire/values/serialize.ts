/** Converts rich values to JSON text and back, for command lines, environment variables and `util.serialize`. */
import { errorText } from '../../core/errors.ts';
import type { ValueOptions } from './options.ts';
import { packCopy } from './pack.ts';
import { ROOT_PATH, badValueError } from './value-path.ts';
import { unpack } from './unpack.ts';

/** @throws {LabError} what `packCopy` throws. */
export function serialize(value: unknown, options?: ValueOptions): string {
  return JSON.stringify(packCopy(value, options));
}

/**
 * @param text Untrusted.
 * @throws {LabError} what `unpack` throws; `ERR_BAD_VALUE` also when the text is not JSON.
 */
export function deserialize(text: string, options?: ValueOptions): unknown {
  return unpack(parseJson(text), options);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw badValueError(ROOT_PATH, `this is not JSON: ${errorText(error)}`, error);
  }
}
