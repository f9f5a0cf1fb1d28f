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

/** `n1, n2 and n3`; a list longer than `max` is truncated. */
export function listText(names: readonly string[], max = 8): string {
  if (names.length > max) {
    return `${names.slice(0, max).join(', ')} and ${names.length - max} more`;
  }
  const last = names.at(-1) ?? '';
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`;
}

export const FONT_PX = 13;

/** Estimates the width of a text in pixels; measuring it would need a browser. */
export function textWidth(text: string, fontPx = FONT_PX): number {
  return text.length * fontPx * 0.6;
}

/**
 * Moves labels apart until they are at least `gap` from each other, within the given bounds if they fit.
 * @param wanted The preferred positions, in any order.
 * @returns the final positions, in the same order.
 */
export function separateLabels(
  wanted: readonly number[],
  gap: number,
  [low, high]: readonly [low: number, high: number],
): readonly number[] {
  const order = wanted.map((at, index) => ({ at, index })).toSorted((a, b) => a.at - b.at);
  let free = low;
  for (const label of order) {
    label.at = Math.max(free, label.at);
    free = label.at + gap;
  }
  let last = high;
  for (const label of order.toReversed()) {
    label.at = Math.min(last, label.at);
    last = label.at - gap;
  }
  return order.toSorted((a, b) => a.index - b.index).map(({ at }) => at);
}
