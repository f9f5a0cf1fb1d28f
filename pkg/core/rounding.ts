/** Rounds numbers for sentences: briefly, but never so that a result looks better than it was measured. */
import { fromText, toNumber } from './rational.ts';
import { digitsFor } from './digits.ts';

/** The most digits shown of a value that is not compared with another. More would not help the reader. */
const DIGITS_MAX = 5;

/** Enough digits to identify any double. */
const DOUBLE_DIGITS = 17;

/** Reads a value of the trace, which is a number or a fraction as text; undefined for anything else. */
export function numberOf(json: unknown): number | undefined {
  if (typeof json === 'number') return json;
  const exact = typeof json === 'string' ? fromText(json) : undefined;
  return exact === undefined ? undefined : toNumber(exact);
}

/** Rounds to at most `digits` significant digits: `0.4432`, `1.4e-4`. */
export function formatShort(value: number, digits = 4): string {
  const rounded = Number(value.toPrecision(digits));
  const size = Math.abs(rounded);
  const plain = String(rounded);
  if (size === 0 || (size >= 1e-5 && size < 1e6)) return plain;
  const scientific = rounded.toExponential().replace('e+', 'e');
  // Padding zeros would be mistaken for measured digits.
  const isKnown = size >= 1 && digits > Math.log10(size);
  return isKnown && plain.length < scientific.length ? plain : scientific;
}

/** Rounds up to `digits` significant digits, so that the result is still an upper bound. */
export function formatRoundedUp(value: number, digits = 2): string {
  const rounded = Number(value.toPrecision(digits));
  // Tolerates floating-point error: 2.00021 - 2 is slightly above 0.00021.
  if (!(rounded < value * (1 - 1e-9))) return formatShort(rounded, digits);
  const unit = 10 ** (Math.floor(Math.log10(value)) - digits + 1);
  return formatShort(rounded + unit, digits);
}

/**
 * The number with the fewest digits from `low` to `high`. It stands for values that are too close to list, and is no
 * further from any of them than `low` is from `high`. If `low` equals `high`, that value is rounded.
 * @param resolution The smallest difference that must remain visible, such as epsilon.
 */
export function shortestBetween(low: number, high: number, resolution = 0): string {
  const middle = low === high ? low : low / 2 + high / 2;
  const digitsMax = low === high ? digitsFor(middle, resolution, DIGITS_MAX) : DOUBLE_DIGITS;
  for (let digits = 1; digits < digitsMax; digits++) {
    const rounded = Number(middle.toPrecision(digits));
    if (rounded >= low && rounded <= high) return formatShort(rounded, digits);
  }
  return formatShort(middle, digitsMax);
}

/** A duration for people: `340 ms`, `23 s`. */
export function duration(ms: number): string {
  return ms < 1000 ? `${formatShort(ms, 3)} ms` : `${formatShort(ms / 1000, 3)} s`;
}

/** Like `duration`, but rounded up, for sentences such as "within 1.8 s". */
export function durationRoundedUp(ms: number): string {
  return ms < 1000 ? `${formatRoundedUp(ms, 3)} ms` : `${formatRoundedUp(ms / 1000, 3)} s`;
}
