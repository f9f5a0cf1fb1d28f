/** The two safety properties of approximate consensus, which judge the built-in algorithms and custom protocols alike. */
import { type ExactRange, rangeContains } from '../algorithms/agreement/range.ts';
import { spread } from '../algorithms/agreement/spread.ts';
import type { Evidence } from '../checkers/check.ts';
import type { Json } from '../core/json.ts';
import { add, compare, type Rational, toNumber, ZERO } from '../core/rational.ts';
import { formatRoundedDown, formatRoundedUp } from '../core/rounding.ts';
import { count, equalDecisionsText, formatExact, interval, quote } from '../core/wording.ts';

export const VALIDITY = 'validity';
export const EPSILON_AGREEMENT = 'epsilon-agreement';

/** A value as a node reported it, and as an exact fraction if it's a number. */
interface Reported {
  readonly value: Json;
  readonly exact: Rational | undefined;
}

export interface NumericDecision extends Reported {
  readonly node: { readonly id: string };
  readonly exact: Rational;
}

/**
 * Epsilon-agreement: no two honest decisions differ by more than epsilon. A node that crashed after deciding still
 * counts, because a client may have acted on its decision.
 * @param decisions Lowest first.
 * @param rounding How far rounding errors may push the decisions beyond epsilon.
 */
export function agreementEvidence(
  decisions: readonly NumericDecision[],
  epsilon: Rational,
  rounding = ZERO,
): Required<Pick<Evidence, 'violations' | 'confirmed'>> {
  const [first, last] = [decisions[0], decisions.at(-1)];
  const apart = spread(decisions.map(({ exact }) => exact));
  const apartText =
    typeof first?.value === 'number'
      ? formatRoundedDown(toNumber(apart), toNumber(epsilon), 6)
      : formatExact(apart);
  const tolerance = `(tolerance: ${formatExact(epsilon)}).`;
  return {
    violations: [
      compare(apart, add(epsilon, rounding)) > 0 &&
        `${first?.node.id} decided ${quote(first?.value)} and ${last?.node.id} decided ${quote(last?.value)}. ` +
          `The decisions differ by ${apartText} ${tolerance}`,
    ],
    confirmed:
      compare(apart, ZERO) === 0
        ? `${equalDecisionsText(decisions.length)} ${tolerance}`
        : `The ${count(decisions.length, 'decision')} differ by at most ${formatRoundedUp(toNumber(apart))} ${tolerance}`,
  };
}

/** Validity: a value is a number, and lies in the range that the honest nodes' values give, if there are any. */
export function isValid({ exact }: Reported, range: ExactRange | undefined): boolean {
  if (exact === undefined) return false;
  return range === undefined || rangeContains(range, exact);
}

/**
 * Describes a value that isn't valid.
 * @param holder The start of the sentence, such as `n1 decided`.
 * @param source The values that give the range, such as `honest inputs`.
 */
export function invalidText(
  holder: string,
  { value, exact }: Reported,
  range: ExactRange | undefined,
  source: string,
): string {
  return range === undefined || exact === undefined
    ? `${holder} ${JSON.stringify(value)}, which isn't a number`
    : `${holder} ${quote(value)}, but the range of ${source} is ${interval(range, exact)}`;
}

export function inputRangeText(range: ExactRange | undefined, epsilon: Rational): string {
  const ends = range && [range.low, range.high].map((end) => formatExact(end, toNumber(epsilon)));
  return `the range of honest inputs${ends === undefined ? '' : ` (${ends.join(' to ')})`}`;
}

/** The `finalSpread` metric: the largest difference between two decisions, or null if no node decided a number. */
export function finalSpreadOf(decisions: readonly NumericDecision[]): number | null {
  return decisions.length === 0 ? null : toNumber(spread(decisions.map(({ exact }) => exact)));
}
