/** Agreement settings for testing the update rules. */
import type { Model, RuleName, AgreementSetting } from '../../../pkg/algorithms/agreement/plan.ts';
import { ONE, ZERO, compare } from '../../../pkg/core/rational.ts';
import type { Rational } from '../../../pkg/core/rational.ts';
import { maxTolerableFaults } from '../../../pkg/algorithms/agreement/bounds/resilience.ts';

export function setting(model: Model, rule: RuleName, n: number, f: number): AgreementSetting {
  return { model, rule, n, f };
}

/** The fault models in which an adversary can force worst-case convergence in every round. */
export const STEADY_MODELS = [
  'async-crash',
  'sync-byzantine',
  'async-byzantine',
] as const satisfies readonly Model[];

/** `STEADY_MODELS` plus sync-omission, in which faulty nodes hold valid values and must also agree. */
export const REPEATING_MODELS = [
  ...STEADY_MODELS,
  'sync-omission',
] as const satisfies readonly Model[];

/** The models in which a node averages the values sent directly to it, one round at a time. */
export const PLAIN_MODELS = [
  'sync-crash',
  'async-crash',
  'sync-byzantine',
  'async-byzantine',
  'sync-omission',
] as const satisfies readonly Model[];

/** Returns a setting for every (n, f) pair that the model allows, where f is at least 1 and n is at most `nMax`. */
export function settingsUpTo(nMax: number, model: Model, rule: RuleName): AgreementSetting[] {
  return Array.from({ length: nMax }, (_, index) => index + 1).flatMap((n) =>
    Array.from({ length: maxTolerableFaults(model, n, 'rounds') }, (__, index) =>
      setting(model, rule, n, index + 1),
    ),
  );
}

/** Formats a setting for assertion messages, as in "async-crash mean (4,1)". */
export function label({ model, rule, n, f }: AgreementSetting): string {
  return `${model} ${rule} (${n},${f})`;
}

/** Converts a multiset of zeros and ones to sorted rational numbers. */
export function exactBits(bits: readonly number[]): Rational[] {
  return bits.map((bit) => (bit === 0 ? ZERO : ONE)).toSorted(compare);
}
