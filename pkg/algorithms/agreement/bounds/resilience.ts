/** How many faults each model tolerates. A run with more faults is rejected or labeled as outside the fault model. */

import { ALGORITHMS } from '../models/registry.ts';
import type { Model, AgreementSetting, StopKind, RoundPlan } from '../plan.ts';
import type { Resilience } from '../models/algorithm.ts';
import type { NodeId } from '../../../core/ids.ts';
import { count } from '../../../core/wording.ts';

/**
 * Checks whether n nodes can tolerate f faults. The condition always holds if f is 0.
 * @param stop The stop mode. In the crash models, `local` requires more nodes than the other modes do.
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
  const nodes = n === 1 ? '1 node' : `${n} nodes`;
  return {
    holds,
    rule,
    condition: `${scope} requires ${rule}, so ${nodes} can tolerate at most ${count(most, 'fault')}`,
  };
}

/** Returns the largest f that n nodes can tolerate in this model. The result is at least 0 for n >= 1. */
export function maxTolerableFaults(model: Model, n: number, stop: StopKind): number {
  return Math.floor((n - 1) / ALGORITHMS[model].nodesPerFault(stop));
}

/**
 * Returns the Byzantine nodes, whose values the checks ignore. The list is empty in omission models, because a node
 * that only omits messages still has a valid value and must converge too.
 */
export function byzantineNodesOf({ model, liars }: RoundPlan): readonly NodeId[] {
  return ALGORITHMS[model].tolerates === 'omissions' ? [] : liars;
}
