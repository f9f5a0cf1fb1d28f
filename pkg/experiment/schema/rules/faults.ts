/** Checks of `faults.plan` and `faults.liars` that the rules of several kinds share. */
import { count } from '../../../core/wording.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Experiment } from '../../experiment.ts';
import type { Path } from '../problem.ts';
import { hasNode, liarIds, nodeCount, kindSetting, faultsOf } from '../nodes.ts';
import { noSuchNode } from './nodes.ts';
import type { Refuse } from './rule.ts';

/** The nodes that crash or lie exist, and each is named once. */
export function checkFaultyNodes(experiment: Experiment, refuse: Refuse): void {
  const n = nodeCount(experiment);
  const { plan = [], liars } = faultsOf(experiment);
  if (typeof liars?.nodes === 'number' && liars.nodes > n) {
    refuse('faults.liars.nodes', `there are only ${n} nodes`);
    return;
  }
  const named = typeof liars?.nodes === 'object' ? liars.nodes : [];
  const faulty = new Set<NodeId>(named.length === 0 ? liarIds(experiment) : []);
  const add = (id: NodeId, path: Path): void => {
    if (faulty.has(id)) refuse(path, `${id} fails already; one fault per node`);
    else if (!hasNode(experiment, id)) refuse(path, noSuchNode(experiment));
    faulty.add(id);
  };
  for (const [i, id] of named.entries()) add(id, ['faults', 'liars', 'nodes', i]);
  for (const [i, { node }] of plan.entries()) add(node, ['faults', 'plan', i, 'node']);
}

/** Also demands that at most f nodes crash or lie. Crashes of the schedule are not counted. */
export function checkFaultBudget(experiment: Experiment, refuse: Refuse, fix = 'name fewer'): void {
  checkFaultyNodes(experiment, refuse);
  const f = kindSetting(experiment, 'f') ?? 0;
  const liars = liarIds(experiment).length;
  const crashes = experiment.faults.plan?.length ?? 0;
  if (liars + crashes <= f) return;
  const excess = overBudgetText(crashes, liars, `${experiment.experiment}.f = ${f}`);
  refuse.withoutValue(liars > 0 ? 'faults.liars' : 'faults.plan', `${excess}; ${fix}`);
}

/** `2 crashes and 1 lying node are more than agreement.f = 2` */
export function overBudgetText(crashes: number, liars: number, limit: string): string {
  const kinds = [
    ...(crashes === 0 ? [] : [count(crashes, 'crash', 'crashes')]),
    ...(liars === 0 ? [] : [count(liars, 'lying node')]),
  ];
  return `${kinds.join(' and ')} ${crashes + liars === 1 ? 'is' : 'are'} more than ${limit}`;
}
