/** How many faults each model tolerates. A run with more faults is refused, or marked as outside its model. */

import { ALGORITHMS } from '../models/registry.ts';
import type { Model, AgreementSetting, StopKind, AgreementPlan } from '../plan.ts';
import type { Resilience } from '../models/algorithm.ts';
import type { NodeId } from '../../../core/ids.ts';
import { count } from '../../../core/wording.ts';

/**
 * Whether n nodes tolerate f faults. Without faults the condition always holds.
 * @param stop `local` needs more nodes in the crash models.
 */
export function checkResilience(setting: AgreementSetting, stop: StopKind): Resilience {
  const { model, n, f } = setting;
  const special = ALGORITHMS[model].condition?.(setting);
  if (special !== undefined) return special;
  const factor = ALGORITHMS[model].nodesPerFault(stop);
  const most = maxTolerableFaults(model, n, stop);
  const holds = f <= most;
  const rule = `n > ${factor === 1 ? '' : factor}f`;
  const scope = stop === 'local' ? `${model} with stop: local` : model;
  const nodes = n === 1 ? '1 node tolerates' : `${n} nodes tolerate`;
  return {
    holds,
    rule,
    condition: `${nodes} at most ${count(most, 'fault')} in ${scope} (${rule})`,
  };
}

/** The largest f for which n nodes keep the guarantees of the model. At least 0 for n >= 1. */
export function maxTolerableFaults(model: Model, n: number, stop: StopKind): number {
  return Math.floor((n - 1) / ALGORITHMS[model].nodesPerFault(stop));
}

/**
 * The nodes whose values do not count, and of which nothing is required. There are none if faulty nodes only
 * omit messages: their values are as valid as any others, and must converge too.
 */
export function byzantineNodesOf({ model, liars }: AgreementPlan): readonly NodeId[] {
  return ALGORITHMS[model].tolerates === 'lies' ? liars : [];
}
