/** Formats numbers and times for figures, and estimates the width of text. */
import { decimalsFor, digitsFor } from '../../core/digits.ts';

/**
 * Formats a number with about four significant digits: `0.4432`, `1.4e-4`, `15,145`.
 * @param resolution More digits are used if numbers that differ by this much would look the same.
 */
export function numberText(value: number, resolution = 0): string {
  const size = Math.abs(value);
  const scientific = digitsFor(value, resolution, 2);
  if (size !== 0 && (size < 1e-3 || (size >= 1e9 && scientific === 2))) {
    const [digits = '', power = ''] = value.toExponential(scientific - 1).split('e');
    return `${Number(digits)}e${Number(power)}`;
  }
  if (size < 1000) return String(Number(value.toPrecision(digitsFor(value, resolution, 4))));
  return value.toLocaleString('en', { maximumFractionDigits: decimalsFor(resolution) });
}

/** Longer runs are shown in seconds. */
const SECONDS_FROM_MS = 3000;

export interface TimeUnit {
  readonly name: 'ms' | 's';
  readonly ms: number;
}

/** The unit in which a run of this length is shown. */
export function timeUnit(lengthMs: number): TimeUnit {
  return lengthMs >= SECONDS_FROM_MS ? { name: 's', ms: 1000 } : { name: 'ms', ms: 1 };
}

export function timeText(atMs: number, unit: TimeUnit): string {
  return `${Number((atMs / unit.ms).toFixed(3))} ${unit.name}`;
}

export const FONT_PX = 13;

/** Estimates the width of a text in pixels; measuring it would need a browser. */
export function textWidth(text: string, fontPx = FONT_PX): number {
  return text.length * fontPx * 0.6;
}

/** Breaks a text into lines: at spaces, after commas, or else within a word. */
export function wrapText(text: string, charsMax: number): readonly string[] {
  const most = Math.max(8, charsMax) - 1;
  return (
    text.match(new RegExp(`\\S(?:.{0,${most}}(?:(?= |$)|(?<=,)(?!\\d{3}\\b))|.{${most}})`, 'g')) ??
    []
  );
}
