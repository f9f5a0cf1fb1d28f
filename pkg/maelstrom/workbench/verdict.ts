/** The result of a checker. The keys are those of Maelstrom's results, so that scripts find them. */
import type { Json } from '../json.ts';

export type Validity = true | false | 'unknown';

export type CheckResult = { readonly 'valid?': Validity } & { readonly [key: string]: Json };

/** The worst of several results: false before unknown before true. */
export function worstValidity(all: readonly Validity[]): Validity {
  if (all.includes(false)) return false;
  return all.includes('unknown') ? 'unknown' : true;
}
