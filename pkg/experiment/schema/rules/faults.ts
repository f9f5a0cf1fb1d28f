/** Validates `faults.plan` and `faults.liars`. Several experiment kinds share these rules. */
import { count } from '../../../core/wording.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Experiment } from '../../experiment.ts';
import type { Path } from '../problem.ts';
import { hasNode, byzantineIds, nodeCount, kindSetting, faultsOf } from '../nodes.ts';
import { scheduledCrashes } from '../schedule-entry.ts';
import { noSuchNode } from './nodes.ts';
import type { Reject } from './rule.ts';

/** Checks that every crashing or Byzantine node exists and is listed only once. */
export function checkFaultyNodes(experiment: Experiment, refuse: Reject): void {
  const n = nodeCount(experiment);
  const { plan = [], liars } = faultsOf(experiment);
  if (typeof liars?.nodes === 'number' && liars.nodes > n) {
    refuse('faults.liars.nodes', `must be at most the number of nodes (${n}).`);
    return;
  }
  const named = typeof liars?.nodes === 'object' ? liars.nodes : [];
  const faulty = new Set<NodeId>(named.length === 0 ? byzantineIds(experiment) : []);
  const add = (id: NodeId, path: Path): void => {
    if (faulty.has(id)) refuse(path, `${id} is already faulty. Each node can have only one fault.`);
    else if (!hasNode(experiment, id)) refuse(path, noSuchNode(experiment));
    faulty.add(id);
  };
  for (const [i, id] of named.entries()) add(id, ['faults', 'liars', 'nodes', i]);
  for (const [i, { node }] of plan.entries()) add(node, ['faults', 'plan', i, 'node']);
}

/**
 * Like `checkFaultyNodes`, but also requires at most f faulty nodes.
 * @param scheduled How many nodes the schedule makes faulty.
 */
export function checkFaultBudget(
  experiment: Experiment,
  refuse: Reject,
  fix = 'Use fewer faulty nodes',
  scheduled = scheduledCrashes(experiment),
): void {
  checkFaultyNodes(experiment, refuse);
  const f = kindSetting(experiment, 'f') ?? 0;
  const liars = byzantineIds(experiment).length;
  const crashes = (experiment.faults.plan?.length ?? 0) + scheduled;
  if (liars + crashes <= f) return;
  const text = overBudgetText(crashes, liars, `${experiment.experiment}.f = ${f}`);
  refuse.withoutValue(
    scheduled > 0 ? 'faults.schedule' : liars > 0 ? 'faults.liars' : 'faults.plan',
    { text, fix },
  );
}

/** Returns a clause such as `2 crashes and 1 Byzantine node exceed agreement.f = 2`. */
export function overBudgetText(crashes: number, liars: number, limit: string): string {
  const kinds = [
    ...(crashes === 0 ? [] : [count(crashes, 'crash', 'crashes')]),
    ...(liars === 0 ? [] : [count(liars, 'Byzantine node')]),
  ];
  return `${kinds.join(' and ')} ${crashes + liars === 1 ? 'exceeds' : 'exceed'} ${limit}`;
}
