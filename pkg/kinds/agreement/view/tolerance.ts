/** Tells the playground's user how many faults an agreement experiment's nodes can tolerate. */
import {
  checkResilience,
  maxTolerableFaults,
} from '../../../algorithms/agreement/bounds/resilience.ts';
import { ALGORITHMS } from '../../../algorithms/agreement/models/registry.ts';
import { count } from '../../../core/wording.ts';
import { nodeCount } from '../../../experiment/schema/nodes.ts';
import { type AgreementConfig, settingOf, stopKindOf } from '../schema.ts';

/** Returns a sentence such as `7 nodes can tolerate at most 2 faulty nodes (n > 3f).` */
export function describeTolerance(config: AgreementConfig, failures: number): string {
  const setting = settingOf(config);
  const { model } = config.agreement;
  const stop = stopKindOf(config.agreement);
  const algorithm = ALGORITHMS[model];
  if (algorithm.condition !== undefined) return `${checkResilience(setting, stop).condition}.`;
  const n = nodeCount(config);
  const most = maxTolerableFaults(model, n, stop);
  const factor = algorithm.nodesPerFault(stop);
  if (failures > setting.f && failures <= most) {
    return `With f set to ${failures}, the same ${n} nodes would tolerate these faults.`;
  }
  const condition = `n > ${factor === 1 ? '' : factor}f`;
  const limit = `${n} nodes can tolerate at most ${count(most, 'faulty node')} (${condition})`;
  return setting.f > most ? `${limit}, so f = ${setting.f} is too high.` : `${limit}.`;
}
