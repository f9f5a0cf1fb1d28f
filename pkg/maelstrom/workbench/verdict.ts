/** The result of a checker. The keys are those of Maelstrom's results, so that scripts find them. */
import type { BigJson } from '../json.ts';

export type Validity = true | false | 'unknown';

export type CheckResult = { readonly 'valid?': Validity } & { readonly [key: string]: BigJson };

/** The worst of several verdicts: false, then unknown, then true. */
export function worstValidity(all: readonly Validity[]): Validity {
  if (all.includes(false)) return false;
  return all.includes('unknown') ? 'unknown' : true;
}

/**
 * Rounds a fraction as Maelstrom prints it, which computes in single precision: the shortest decimal number that equals
 * the value in that precision, such as 26.280743 for 26.28074246.
 */
export function float32(value: number): number {
  const single = Math.fround(value);
  for (let digits = 1; digits < 9; digits += 1) {
    const short = Number(single.toPrecision(digits));
    if (Math.fround(short) === single) return short;
  }
  return Number(single.toPrecision(9));
}
