/** Formats node and message values for the run animation. */
import { decimalsFor, digitsFor } from '../../core/digits.ts';

/** The number of digits that fit inside a node's circle. */
const DIGITS = 3;

/** The maximum label length. A longer label would need a font that's too small to read. */
const CHARS_MAX = 6;

const MILLION = 1e6;

/** Formats large numbers compactly, such as `286M`. */
const LARGE = new Intl.NumberFormat('en', {
  notation: 'compact',
  maximumSignificantDigits: DIGITS,
});

/**
 * Shows three significant digits. If those would be the same for every node, shows the last digits instead, such as
 * `….117` for a clock that reads 1700000000.117.
 * @param spread The spread of the values across all nodes.
 */
export function formatValueLabel(value: number, spread: number): string {
  const isRound = Math.abs(value) >= MILLION && Number(value.toPrecision(1)) === value;
  if (isRound || digitsFor(value, spread, DIGITS) === DIGITS) {
    const short = `${Number(value.toPrecision(DIGITS))}`;
    return Math.abs(value) < 1 || short.length <= CHARS_MAX ? short : LARGE.format(value);
  }
  const text = Number.isInteger(value) ? `${value}` : value.toFixed(decimalsFor(spread));
  return text.length <= CHARS_MAX ? text : `…${text.slice(-4)}`;
}
