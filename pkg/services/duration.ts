/** Parses the timeouts and intervals that users pass in. */
import { millis, type Millis } from '../core/ids.ts';
import { badShape } from '../wire/schema.ts';

/** The maximum timer delay. Node.js fires a timer immediately if its delay is any longer. */
const DURATION_MS_MAX = 2 ** 31 - 1;

/** @throws {LabError} `ERR_BAD_SHAPE`. */
export function asDurationMs(value: unknown, path: string): Millis {
  if (typeof value === 'number' && value >= 1 && value <= DURATION_MS_MAX) return millis(value);
  throw badShape(value, path, `a number of milliseconds from 1 to ${DURATION_MS_MAX}`);
}
