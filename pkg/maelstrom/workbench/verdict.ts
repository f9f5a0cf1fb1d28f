/** Checker results. They use the same keys as Maelstrom's results, so that existing scripts keep working. */
import type { BigJson } from '../json.ts';

export type Validity = true | false | 'unknown';

export type CheckResult = { readonly 'valid?': Validity } & { readonly [key: string]: BigJson };

/** Returns the worst verdict. From worst to best, the order is false, `unknown`, true. */
export function worstValidity(all: readonly Validity[]): Validity {
  if (all.includes(false)) return false;
  return all.includes('unknown') ? 'unknown' : true;
}

/**
 * Rounds a number to match Maelstrom, which computes in single precision. Returns the shortest decimal that has the
 * same single-precision value. For example, 26.28074246 becomes 26.280743.
 */
export function float32(value: number): number {
  const single = Math.fround(value);
  for (let digits = 1; digits < 9; digits += 1) {
    const short = Number(single.toPrecision(digits));
    if (Math.fround(short) === single) return short;
  }
  return Number(single.toPrecision(9));
}
