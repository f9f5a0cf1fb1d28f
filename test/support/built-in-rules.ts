/** Adapts the built-in rules for use in the worst-case round search. */
import { rational } from '../../pkg/algorithms/agreement/arithmetic.ts';
import type { NextValue } from '../../pkg/algorithms/agreement/bounds/worst-round.ts';
import type { AgreementSetting } from '../../pkg/algorithms/agreement/plan.ts';
import { nextValue } from '../../pkg/algorithms/agreement/rules.ts';
import { ONE, ZERO } from '../../pkg/core/rational.ts';

/** Returns a setting's built-in rule as a `NextValue`. */
export function builtInNextValue(setting: AgreementSetting, estimating = false): NextValue {
  return (received) => {
    const values = received.map((value) => (value === 0 ? ZERO : ONE));
    return nextValue(rational, setting, values, estimating);
  };
}
