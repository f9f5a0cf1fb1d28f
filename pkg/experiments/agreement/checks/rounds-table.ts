/** The exact values of the honest nodes, round by round, for checks, results and figures. */
import { compare, type Rational } from '../../../agreement/rational.ts';
import { spread } from '../../../agreement/spread.ts';
import type { Json } from '../../../core/json.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { AgreementHistory } from './history.ts';

export interface RoundRow {
  readonly round: number;
  /** Values, as the trace has them, of the honest nodes that reached the round. */
  readonly values: ReadonlyMap<NodeId, Json>;
  /** The values that are numbers, as exact fractions. */
  readonly exact: ReadonlyMap<NodeId, Rational>;
  /** The spread of `exact`. */
  readonly spread: Rational;
}

/** One row for every round from 0 that an honest node reached; crashed nodes are included. */
export function roundsTable(history: AgreementHistory): readonly RoundRow[] {
  const last = Math.max(-1, ...history.honest.map(({ lastRound }) => lastRound));
  return Array.from({ length: last + 1 }, (_, round): RoundRow => {
    const values = new Map<NodeId, Json>();
    const exact = new Map<NodeId, Rational>();
    for (const node of history.honest) {
      const value = node.heldIn(round);
      if (value === undefined) continue;
      values.set(node.id, value);
      const number = history.exact(value);
      if (number !== undefined) exact.set(node.id, number);
    }
    return { round, values, exact, spread: spread([...exact.values()]) };
  });
}

/**
 * The decisions of the honest nodes that had halted before `round`. Under `stop: local`, such a decision is the
 * node's value in all later rounds; otherwise there are none.
 */
export function frozenValues(
  history: AgreementHistory,
  round: number,
): ReadonlyMap<NodeId, Rational> {
  const frozen = new Map<NodeId, Rational>();
  if (history.plan.stop !== 'local') return frozen;
  for (const { id, decisions } of history.honest) {
    const [decision] = decisions;
    if (decision === undefined || decision.round >= round) continue;
    const value = history.exact(decision.value);
    if (value !== undefined) frozen.set(id, value);
  }
  return frozen;
}

/**
 * The first round in which all survivors lie within epsilon; null when they never do.
 * Decisions may come later, under `stop: rounds` and `local`; under `master` they are of this round.
 */
export function roundsToAgreement({
  exact: read,
  epsilon,
  survivors,
}: AgreementHistory): number | null {
  if (survivors.length === 0) return null;
  for (let round = 0; ; round++) {
    const values = survivors.flatMap((node) => read(node.heldIn(round)) ?? []);
    if (values.length < survivors.length) return null;
    if (compare(spread(values), epsilon) <= 0) return round;
  }
}
