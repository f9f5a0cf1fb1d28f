/**
 * Linear and logarithmic scales, which map values to pixels. Tick values come from d3-array. We don't use d3-scale,
 * because its support for colors, dates, and locales would bloat the pages and the installed package.
 */
import { range, ticks, tickStep } from 'd3-array';
import type { Axis } from '../page.ts';
import { numberText } from './text.ts';

type Ends = readonly [number, number];

export interface Scale {
  (value: number): number;
  /** The domain: the values at both ends. */
  readonly values: Ends;
  /** The range: the positions of both ends. */
  readonly pixels: Ends;
  /** Returns about `count` ticks at round values. */
  readonly ticks: (count: number) => readonly { readonly value: number; readonly text: string }[];
}

export function linearScale(values: Ends, pixels: Ends): Scale {
  return Object.assign(interpolator(values, pixels), {
    values,
    pixels,
    ticks: (count: number) => {
      const [from, until] = values;
      const step = tickStep(from, until, count);
      const digits = Math.max(0, -Math.floor(Math.log10(step) + 1e-9));
      const format = { minimumFractionDigits: digits, maximumFractionDigits: digits };
      return ticks(from, until, count).map((value) => {
        const isLong = digits > 6 || Math.abs(value) >= 1e9;
        return {
          value,
          text: isLong ? numberText(value, step) : value.toLocaleString('en', format),
        };
      });
    },
  });
}

/** Returns the size of the scale's domain, which determines how many digits its labels need. */
export function domainLength({ values: [from, until] }: Scale): number {
  return Math.abs(until - from);
}

/** A log axis of up to this many decades always gets ticks at 2× and 5× each power of ten. Others do if they fit. */
const DECADES_FEW = 2;

/** A tolerance for floating-point errors in the logarithms of exact powers of ten. */
const LOG_TOLERANCE = 1e-9;

/** @param values Must be positive. */
function logarithmicScale(values: Ends, pixels: Ends): Scale {
  const [from, until] = [Math.log10(values[0]), Math.log10(values[1])];
  const toPixel = interpolator([from, until], pixels);
  return Object.assign((value: number) => (value > 0 ? toPixel(Math.log10(value)) : pixels[0]), {
    values,
    pixels,
    ticks: (count: number) => {
      const decades = until - from;
      if (decades < 1 - LOG_TOLERANCE) return linearScale(values, pixels).ticks(count);
      const step = Math.max(1, Math.ceil(decades / count - LOG_TOLERANCE));
      const factors = decades <= Math.max(DECADES_FEW, count / 3) + LOG_TOLERANCE ? [1, 2, 5] : [1];
      // Start one step early, because 2 or 5 times a power of ten can be in range even if the power itself isn't.
      const first = Math.ceil(from - LOG_TOLERANCE) - step;
      const shown = range(first, until + step, step)
        .flatMap((power) => factors.map((factor) => `${factor}e${power}`))
        .map((text) => ({ value: Number(text), text }))
        .filter(({ value }) => Math.log10(value) >= from - LOG_TOLERANCE)
        .filter(({ value }) => Math.log10(value) <= until + LOG_TOLERANCE);
      const plain = shown.map(({ value }) => ({ value, text: numberText(value) }));
      // If any tick needs an exponent, use exponents for all of them.
      return plain.some(({ text }) => text.includes('e')) ? shown : plain;
    },
  });
}

export function scaleOf(
  { logarithmic }: Pick<Axis, 'logarithmic'>,
  values: Ends,
  pixels: Ends,
): Scale {
  return logarithmic === true ? logarithmicScale(values, pixels) : linearScale(values, pixels);
}

function interpolator([from, until]: Ends, [start, end]: Ends): (value: number) => number {
  const perValue = (end - start) / (until - from);
  return (value) => start + (value - from) * perValue;
}
