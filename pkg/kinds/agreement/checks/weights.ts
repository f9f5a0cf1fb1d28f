/**
 * The weights of checkpoints with which a node of Delphi begins a round, judged against those of the
 * others: each is what some honest node had in the round before, or half-way between what two had, and the
 * value is the output that they give. And, for `contraction`: before round r no two honest nodes differ by
 * more than 2^-r.
 *
 * Source: `algorithms/agreement/rounds/delphi-grid.ts`, `algorithms/agreement/rounds/binary.ts`.
 */
import {
  nearestValue,
  rational,
  withArithmetic,
} from '../../../algorithms/agreement/arithmetic.ts';
import { DelphiGrid, type Weights } from '../../../algorithms/agreement/rounds/delphi-grid.ts';
import { ZERO, compare, fraction, toText, type Rational } from '../../../core/rational.ts';
import { spread } from '../../../algorithms/agreement/spread.ts';
import type { AgreementHistory, NodeHistory, RoundFact } from './history.ts';
import { quote, formatExact } from '../../../core/wording.ts';
import type { Audit } from './heard.ts';

/** Judges the weights of `node` at the start of `fact.round`. */
export function judgeWeights(
  { history, same, violations, doubts }: Audit,
  node: NodeHistory,
  fact: RoundFact,
): void {
  const { plan } = history;
  const { round } = fact;
  const grid = new DelphiGrid(plan.delphi ?? { rho0: 1, delta: 1 });
  const weights = node.weights.get(round);
  if (weights === undefined) {
    violations.push(`${node.id} went on to round ${round} without sending its weights`);
    return;
  }
  const output = grid.output(weights);
  if (output !== undefined) {
    const want = withArithmetic(plan.arithmetic, (arithmetic) =>
      arithmetic.toJson(nearestValue(arithmetic, output)),
    );
    if (!same(fact.value, want)) {
      const text = `In round ${round}, ${node.id} continued with ${quote(fact.value)}`;
      violations.push(`${text}. Its weights give ${quote(want)}`);
    }
  }
  if (history.faulty > plan.f) return;
  const others = history.honest.map((other) => weightsIn(history, grid, other, round - 1));
  const known = others.filter((other) => other !== undefined);
  const lost = known.length < others.length;
  for (const [checkpoint, weight] of weights) {
    const held = known.map((other) => other.get(checkpoint) ?? ZERO);
    if (followsFrom(weight, held)) continue;
    const text =
      `In round ${round}, ${node.id} gave checkpoint ${checkpoint} the weight ${toText(weight)}, which does not ` +
      `follow from the weights of round ${round - 1}`;
    (lost ? doubts : violations).push(text);
  }
}

/** Rounds before which the weights of some checkpoint are further apart than agreement on them leaves. */
export function weightSpreadViolations({ plan, honest }: AgreementHistory): readonly string[] {
  const last = Math.max(0, ...honest.map(({ lastRound }) => lastRound));
  return Array.from({ length: last }, (_, index) => index + 1).flatMap((round) => {
    const all = honest.flatMap(({ weights }) => weights.get(round) ?? []);
    const bound = fraction(1n, 1n << BigInt(round));
    const checkpoints = new Set(all.flatMap((weights) => [...weights.keys()]));
    return [...checkpoints].flatMap((checkpoint) => {
      const apart = spread(all.map((weights) => weights.get(checkpoint) ?? ZERO));
      if (compare(apart, bound) <= 0) return [];
      const text = `In round ${round}, the weights of checkpoint ${checkpoint} were ${formatExact(apart)} apart`;
      return [`${text}. Theory guarantees at most ${formatExact(bound)} for ${plan.model}.`];
    });
  });
}

/** What an honest node began a round with; undefined when that is not known. */
function weightsIn(
  { plan, exact }: AgreementHistory,
  grid: DelphiGrid,
  node: NodeHistory,
  round: number,
): Weights | undefined {
  if (round > 0) return node.weights.get(round);
  const input = exact(plan.inputs[node.id]);
  return input === undefined ? undefined : grid.weightsOf(input);
}

/** A weight equals one of them or the midpoint of two, as at most two weights exist at a time. */
function followsFrom(weight: Rational, held: readonly Rational[]): boolean {
  const distinct = [...new Map(held.map((value) => [toText(value), value])).values()];
  return distinct.some((a) => distinct.some((b) => compare(weight, rational.midpoint(a, b)) === 0));
}
