/**
 * Epsilon-agreement: no two honest decisions differ by more than epsilon, using exact comparison. A node that crashed
 * after deciding still counts, because a client may have acted on its decision.
 */
import { formatRoundedUp } from '../../../core/rounding.ts';
import { compare, toNumber, ZERO } from '../../../core/rational.ts';
import { spread } from '../../../algorithms/agreement/spread.ts';
import { excuseOf } from './environment.ts';
import { conclude, type Outcome, skippedOutcome } from '../../../checkers/check.ts';
import type { AgreementHistory } from './history.ts';
import { count, names, quote, formatExact, equalDecisionsText } from '../../../core/wording.ts';

export function checkEpsilonAgreement(history: AgreementHistory): Outcome {
  const { epsilon, sortedDecisions: decisions } = history;
  const [first, last] = [decisions[0], decisions.at(-1)];
  const apart = spread(decisions.map(({ exact }) => exact));
  if (history.plan.isFixedLength) {
    const measured =
      decisions.length < 2 ? '' : ` The final values differ by ${formatExact(apart)}.`;
    return skippedOutcome(`a run of fixed length doesn't have to reach agreement.${measured}`);
  }
  const waiting = history.survivors.filter((node) => node.decisions.length === 0);
  // A run that exceeds its fault model may have only one honest node. Agreement is then vacuous, so don't pass the run.
  const [only, ...others] = history.honest;
  const isAlone =
    only !== undefined && others.length === 0 && history.plan.outsideModel !== undefined;
  const open = waiting.length === 0 ? '' : ` ${count(waiting.length, 'node')} didn't decide.`;
  return conclude({
    violations: [
      compare(apart, epsilon) > 0 &&
        `${first?.node.id} decided ${quote(first?.value)} and ${last?.node.id} decided ${quote(last?.value)}. ` +
          `The decisions differ by ${formatExact(apart)} (tolerance: ${formatExact(epsilon)}).`,
    ],
    doubts: [
      waiting.length > 0 &&
        history.doubt(`No decision was recorded for ${names(waiting.map(({ id }) => id))}`),
      decisions.length === 0 && 'No node decided, so there are no decisions to compare.',
      isAlone && `Only ${only.id} is honest, so there are no other decisions to compare with.`,
    ],
    excuse: excuseOf(history),
    confirmed:
      (compare(apart, ZERO) === 0
        ? equalDecisionsText(decisions.length)
        : `The ${count(decisions.length, 'decision')} differ by at most ${formatRoundedUp(toNumber(apart))}`) +
      ` (tolerance: ${formatExact(epsilon)}).${open}`,
  });
}
