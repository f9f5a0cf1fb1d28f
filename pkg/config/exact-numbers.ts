/**
 * Handles numbers that have more digits than a double can hold. Rounding is fine for times and probabilities, but an
 * experiment that uses exact arithmetic needs the values as written, so such an experiment keeps them as strings.
 */
import { type Document, visit } from 'yaml';
import { rational } from '../algorithms/agreement/arithmetic.ts';

/** A number that no double represents exactly. `parse.ts` rounds it or keeps its text, depending on the setting. */
export class LongNumber {
  readonly rounded: number;
  readonly text: string;

  constructor(rounded: number, text: string) {
    this.rounded = rounded;
    this.text = text;
  }
}

/** Finds the numbers in a YAML document that had to be rounded, and replaces each with a `LongNumber`. */
export function markLongNumbers(document: Document): void {
  visit(document, {
    Scalar: (key, scalar) => {
      const { value, source } = scalar;
      if (key === 'key' || typeof value !== 'number' || source === undefined) return;
      scalar.value = markIfRounded(value, toDecimal(source));
    },
  });
}

/** Parses a table cell as a number. Returns a `LongNumber` if the value has to be rounded. */
export function readNumber(text: string): number | LongNumber {
  const value = Number(text);
  // A double can hold any 15-digit number.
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

/** Converts YAML's other number formats (`0x1F`, `0o17`, `+1`, `.5`, and `5.`) to plain decimal. */
function toDecimal(source: string): string {
  if (/^0[xo]/.test(source)) return `${BigInt(source)}`;
  return source
    .replace(/^\+/, '')
    .replace(/^-?(?=\.)/, (sign) => `${sign}0`)
    .replace(/\.(?=e|$)/i, '');
}
