/** Builds complete agreement plans from the few fields that a test cares about. */
import {
  withArithmetic,
  type ArithmeticName,
} from '../../../pkg/algorithms/agreement/arithmetic.ts';
import type { AgreementPlan } from '../../../pkg/algorithms/agreement/plan.ts';
import { roundsToReach } from '../../../pkg/algorithms/agreement/bounds/contraction.ts';
import { spread } from '../../../pkg/algorithms/agreement/spread.ts';
import { millis, nodeId, type NodeId } from '../../../pkg/core/ids.ts';
import type { Random } from '../../../pkg/core/random.ts';

export function idsOf(n: number): NodeId[] {
  return Array.from({ length: n }, (_, index) => nodeId(`n${index + 1}`));
}

export type PlanFields = Partial<Omit<AgreementPlan, 'ids' | 'inputs'>> & {
  readonly inputs: readonly number[];
};

/**
 * Builds a plan with one node per input. With `stop: rounds`, the round count comes from the proven bounds, as in a
 * real run.
 */
export function planOf({ inputs, ...fields }: PlanFields): AgreementPlan {
  const ids = idsOf(inputs.length);
  const plan: AgreementPlan = {
    experiment: 'agreement',
    ids,
    inputs: Object.fromEntries(ids.map((id, index) => [id, inputs[index]!])),
    model: 'async-crash',
    rule: 'select',
    f: 1,
    epsilon: 0.001,
    stop: 'master',
    maxRounds: 200,
    arithmetic: 'float',
    roundMs: millis(100),
    liars: [],
    crashes: [],
    ...fields,
  };
  if (plan.stop !== 'rounds' || plan.rounds !== undefined) return plan;
  return { ...plan, rounds: roundsOf(plan) };
}

function roundsOf({ arithmetic, inputs, ids, model, rule, f, epsilon, maxRounds }: AgreementPlan) {
  return withArithmetic(arithmetic, ({ parse, toExact }) => {
    const exact = [...Object.values(inputs), epsilon].map((json) => toExact(parse(json)!));
    const apart = spread(exact.slice(0, -1));
    const setting = { model, rule, n: ids.length, f };
    return roundsToReach(setting, apart, exact.at(-1)!, maxRounds) ?? maxRounds;
  });
}

/** Generates inputs with two decimal places, so that floats and fractions are easy to compare by eye. */
export function randomInputs(n: number, random: Random): number[] {
  return Array.from({ length: n }, () => Math.round(random.uniform(-100, 100)) / 100);
}

export const ARITHMETIC_NAMES: readonly ArithmeticName[] = ['float', 'rational'];
