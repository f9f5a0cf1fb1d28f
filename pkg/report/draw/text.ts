/** Formats numbers and times for figures, and estimates the width of text. */
import { decimalsFor, digitsFor } from '../../core/digits.ts';
import { formatScientific, formatShort } from '../../core/rounding.ts';

/**
 * Formats a number with about four significant digits: `0.4432`, `1.4e-4`, `15,145`.
 * @param resolution Adds digits if needed to distinguish numbers that differ by this much.
 */
export function numberText(value: number, resolution = 0): string {
  const size = Math.abs(value);
  const scientific = digitsFor(value, resolution, 2);
  if (size !== 0 && (size < 1e-3 || (size >= 1e9 && scientific === 2)))
    return formatScientific(value, scientific);
  if (size < 1000) return formatShort(value, digitsFor(value, resolution, 4));
  return value.toLocaleString('en', { maximumFractionDigits: decimalsFor(resolution) });
}

/** Times are shown in seconds for runs that last at least this long. */
const SECONDS_FROM_MS = 3000;

export interface TimeUnit {
  readonly name: 'ms' | 's';
  readonly ms: number;
}

/** Returns the display unit for a run of the given length. */
export function timeUnit(lengthMs: number): TimeUnit {
  return lengthMs >= SECONDS_FROM_MS ? { name: 's', ms: 1000 } : { name: 'ms', ms: 1 };
}

export function timeText(atMs: number, unit: TimeUnit): string {
  return `${Number((atMs / unit.ms).toFixed(3))} ${unit.name}`;
}

export const FONT_PX = 13;

/** Estimates the width of a string in pixels. Measuring it exactly would require a browser. */
export function textWidth(text: string, fontPx = FONT_PX): number {
  // A label such as 2e-12 is drawn with a power of ten.
  return (text.length + (/^(?!1e)-?\d[\d.]*e-?\d+$/.test(text) ? 2 : 0)) * fontPx * 0.6;
}
