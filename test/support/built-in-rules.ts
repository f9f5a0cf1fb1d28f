/** Adapts the built-in update rules for the code that searches for a rule's worst-case round. */
import { rational } from '../../pkg/algorithms/agreement/arithmetic.ts';
import type { NextValue } from './worst-round.ts';
import type { AgreementSetting } from '../../pkg/algorithms/agreement/plan.ts';
import { nextValue } from '../../pkg/algorithms/agreement/rules.ts';
import { ONE, ZERO } from '../../pkg/core/rational.ts';

/** Returns the built-in update rule that `setting` selects, as a `NextValue` function. */
export function builtInNextValue(setting: AgreementSetting, estimating = false): NextValue {
  return (received) => {
    const values = received.map((value) => (value === 0 ? ZERO : ONE));
    return nextValue(rational, setting, values, estimating);
  };
}
