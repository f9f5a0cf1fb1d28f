/**
 * Numbers with more digits than a double holds. Rounding them is right for times and shares. But an experiment that
 * computes in exact fractions must get the values that the file says, so there such a number is kept as text.
 */
import { type Document, visit } from 'yaml';
import { rational } from '../algorithms/agreement/arithmetic.ts';

/** A number that differs from its nearest double. `parse.ts` chooses one of the two forms by the field. */
export class LongNumber {
  readonly rounded: number;
  readonly text: string;

  constructor(rounded: number, text: string) {
    this.rounded = rounded;
    this.text = text;
  }
}

/** Replaces each number of a YAML document that had to be rounded by a `LongNumber`. */
export function markLongNumbers(document: Document): void {
  visit(document, {
    Scalar: (key, scalar) => {
      const { value, source } = scalar;
      if (key === 'key' || typeof value !== 'number' || source === undefined) return;
      scalar.value = markIfRounded(value, toDecimal(source));
    },
  });
}

/** The number in a cell of a table; a `LongNumber` if it has to be rounded. */
export function readNumber(text: string): number | LongNumber {
  const value = Number(text);
  // A double holds any 15 digits.
  const isShort = text.length <= 15 && !/e/i.test(text);
  return isShort || !Number.isFinite(value) ? value : markIfRounded(value, text);
}

function markIfRounded(value: number, text: string): number | LongNumber {
  const [exact, rounded] = [rational.parse(text), rational.parse(value)];
  if (exact === undefined) return value;
  return rounded !== undefined && rational.equals(exact, rounded)
    ? value
    : new LongNumber(value, text);
}

/** Rewrites the other forms that YAML accepts: 0x1F, 0o17, +1, .5 and 5. */
function toDecimal(source: string): string {
  if (/^0[xo]/.test(source)) return `${BigInt(source)}`;
  return source
    .replace(/^\+/, '')
    .replace(/^-?(?=\.)/, (sign) => `${sign}0`)
    .replace(/\.(?=e|$)/i, '');
}
