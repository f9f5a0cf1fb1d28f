/** Rounds numbers for display. The output is short, but never makes a result look better than it was. */
import { fromText, toNumber } from './rational.ts';
import { digitsFor } from './digits.ts';

/** The maximum number of digits for a value that is shown on its own. More digits wouldn't help the reader. */
const DIGITS_MAX = 5;

/** Enough digits to identify any double. */
const DOUBLE_DIGITS = 17;

/** Reads a trace value, which is a number or a fraction string. Returns undefined for anything else. */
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
  const scientific = formatScientific(value, digits);
  // Use plain notation only if it needs no padding zeros, which would look like significant digits.
  const isKnown = size >= 1 && digits > Math.log10(size);
  return isKnown && plain.length < scientific.length ? plain : scientific;
}

export function formatScientific(value: number, digits: number): string {
  return Number(value.toPrecision(digits)).toExponential().replace('e+', 'e');
}

/** Rounds up to `digits` significant digits, so that the result is still an upper bound. */
export function formatRoundedUp(value: number, digits = 2): string {
  const rounded = Number(value.toPrecision(digits));
  // Don't round up just because of floating-point error. For example, 2.00021 - 2 is slightly above 0.00021.
  if (!(rounded < value * (1 - 1e-9))) return formatShort(rounded, digits);
  const unit = 10 ** (Math.floor(Math.log10(value)) - digits + 1);
  return formatShort(rounded + unit, digits);
}

/** Formats a positive lower bound. If it's above `limit`, it gets enough digits to show that. */
export function formatRoundedDown(value: number, limit = 0, digits = 3): string {
  const nearest = Number(value.toPrecision(digits));
  const unit = 10 ** (Math.floor(Math.log10(value)) - digits + 1);
  const rounded =
    nearest > value * (1 + 1e-12) ? Number((nearest - unit).toPrecision(digits)) : nearest;
  return value > limit && rounded <= limit && digits < 17
    ? formatRoundedDown(value, limit, digits + 1)
    : formatShort(rounded, digits);
}

/**
 * Formats the number with the fewest digits between `low` and `high`. Use it to summarize values that are too close
 * together to list. The result is within `high - low` of each value. If `low` equals `high`, `low` is rounded instead.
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

/** Formats a duration, such as `340 ms` or `23 s`. */
export function duration(ms: number): string {
  return ms < 1000 ? `${formatShort(ms, 3)} ms` : `${formatShort(ms / 1000, 3)} s`;
}

/** Like `duration`, but rounded up, for sentences such as "within 1.8 s". */
export function durationRoundedUp(ms: number): string {
  return ms < 1000 ? `${formatRoundedUp(ms, 3)} ms` : `${formatRoundedUp(ms / 1000, 3)} s`;
}
