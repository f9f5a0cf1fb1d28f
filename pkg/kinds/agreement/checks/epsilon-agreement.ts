/**
 * Epsilon-agreement: no two decisions of honest nodes lie further apart than epsilon. A node that crashed after
 * having decided counts: a client may have acted on its decision. Compared exactly.
 */
import { formatRoundedUp } from '../../../core/rounding.ts';
import { compare, toNumber, ZERO } from '../../../core/rational.ts';
import { spread } from '../../../algorithms/agreement/spread.ts';
import { excuseOf } from './environment.ts';
import { conclude, type Outcome } from '../../../checkers/check.ts';
import type { AgreementHistory } from './history.ts';
import { count, names, quote, formatExact } from '../../../core/wording.ts';

export function checkEpsilonAgreement(history: AgreementHistory): Outcome {
  const { epsilon } = history;
  const decisions = history.honest.flatMap(({ id, decisions: [decision] }) => {
    const exact = decision === undefined ? undefined : history.exact(decision.value);
    return decision === undefined || exact === undefined
      ? []
      : [{ id, exact, value: decision.value }];
  });
  const sorted = decisions.toSorted((a, b) => compare(a.exact, b.exact));
  const [first, last] = [sorted[0], sorted.at(-1)];
  const apart = spread(decisions.map(({ exact }) => exact));
  const violations =
    first !== undefined && last !== undefined && compare(apart, epsilon) > 0
      ? [
          `${first.id} decided ${quote(first.value)} and ${last.id} decided ${quote(last.value)}. ` +
            `They differ by ${formatExact(apart)}, and only ${formatExact(epsilon)} is allowed.`,
        ]
      : [];
  const waiting = history.survivors.filter((node) => node.decisions.length === 0);
  const doubts: string[] = [];
  if (history.incompleteReason !== undefined && waiting.length > 0) {
    doubts.push(
      `The decision of ${names(waiting.map(({ id }) => id))} is not known: ${history.incompleteReason}.`,
    );
  } else if (decisions.length === 0) {
    doubts.push('No node decided, so there are no decisions to compare.');
  }
  // Outside its model a run may have a single honest node, which always agrees with itself.
  const [only, ...others] = history.honest;
  if (only !== undefined && others.length === 0 && history.plan.outsideModel !== undefined) {
    doubts.push(`Only ${only.id} is honest, so there are no two decisions to compare.`);
  }
  const open = waiting.length === 0 ? '' : ` ${count(waiting.length, 'node')} did not decide.`;
  return conclude({
    violations,
    doubts,
    excuse: excuseOf(history),
    confirmed:
      (compare(apart, ZERO) === 0
        ? `All ${count(decisions.length, 'decision')} are equal`
        : `The ${count(decisions.length, 'decision')} differ by at most ${formatRoundedUp(toNumber(apart))}`) +
      `; ${formatExact(epsilon)} is allowed.${open}`,
  });
}
