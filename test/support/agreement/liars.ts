/** Builds Byzantine strategy instances that have already observed given values. */
import { float, type Arithmetic } from '../../../pkg/algorithms/agreement/arithmetic.ts';
import type { AgreementMessage } from '../../../pkg/algorithms/agreement/protocol.ts';
import type { Model } from '../../../pkg/algorithms/agreement/plan.ts';
import { nodeId, type NodeId } from '../../../pkg/core/ids.ts';
import { Random } from '../../../pkg/core/random.ts';
import type { Sides, StrategyInstance } from '../../../pkg/faults/adversaries/adversary.ts';
import type { StrategyName } from '../../../pkg/faults/adversaries/names.ts';
import { BYZANTINE_STRATEGIES } from '../../../pkg/faults/adversaries/registry.ts';
import { Knowledge } from '../../../pkg/faults/knowledge.ts';
import { messageLensFor } from '../../../pkg/kinds/agreement/lens.ts';

export type Message = AgreementMessage;

/** Returns the ID of the node with this number. */
export const n = (index: number): NodeId => nodeId(`n${index}`);

/** The context that a Byzantine strategy runs in. */
export interface StrategySetup<V> {
  readonly arithmetic: Arithmetic<V>;
  /** The values that the Byzantine node has observed from n1, n2, and so on. */
  readonly values: readonly V[];
  readonly seed?: number;
  readonly sides?: Sides;
  readonly inputs?: { readonly min: V; readonly max: V };
  readonly model?: Model;
  readonly lastRound?: number;
}

/** Creates the strategy for a Byzantine node, n9, that has observed `stage.values`. */
export function createByzantineStrategy<V>(
  name: StrategyName,
  stage: StrategySetup<V>,
): StrategyInstance<Message> {
  const {
    arithmetic,
    values,
    seed = 1,
    sides,
    inputs,
    model = 'async-byzantine',
    lastRound = 1,
  } = stage;
  const lens = messageLensFor(model, arithmetic);
  const correct = values.map((_, index) => n(index + 1));
  const knowledge = new Knowledge(correct, lens.numbers);
  for (const [index, value] of values.entries()) {
    knowledge.observe(n(index + 1), 0, { round: 0, value });
  }
  const random = Random.fromSeed(seed);
  return BYZANTINE_STRATEGIES[name].create({
    self: n(9),
    lens,
    knowledge,
    correct,
    liars: [n(9)],
    inputs,
    sides,
    lastRound,
    value: 0,
    random,
  });
}

/** Builds a plain value message. */
export const value = (number: number | string, round = 0): Message => ({
  kind: 'value',
  round,
  value: number,
});
/** Builds the message that starts a broadcast. */
export const init = (round = 0): Message => ({ kind: 'init', origin: n(9), round, value: 0.25 });

/**
 * Returns the value that a strategy forges for the node `to` when the honest value is 0.25. Uses floating-point
 * arithmetic.
 */
export function forgedValueFor(
  name: StrategyName,
  values: readonly number[],
  to: NodeId,
  seed = 1,
): unknown {
  const [said] = createByzantineStrategy(name, { arithmetic: float, values, seed }).send(
    to,
    value(0.25),
  );
  return said !== undefined && 'value' in said ? said.value : undefined;
}
