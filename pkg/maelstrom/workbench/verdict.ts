/** The result of a checker. The keys are those of Maelstrom's results, so that scripts find them. */
import type { Json } from '../json.ts';

export type Validity = true | false | 'unknown';

export type CheckResult = { readonly 'valid?': Validity } & { readonly [key: string]: Json };

/** The worst of several results: false before unknown before true. */
export function worstValidity(all: readonly Validity[]): Validity {
  if (all.includes(false)) return false;
  return all.includes('unknown') ? 'unknown' : true;
}

/** The shortest decimal number that equals the value in single precision: 26.280743, not 26.28074246. */
export function float32(value: number): number {
  const single = Math.fround(value);
  for (let digits = 1; digits < 9; digits += 1) {
    const short = Number(single.toPrecision(digits));
    if (Math.fround(short) === single) return short;
  }
  return Number(single.toPrecision(9));
}
