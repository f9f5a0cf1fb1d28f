/** Whether the graph of an experiment tolerates its liars, and why not. */
import type { NodeId } from '../../core/ids.ts';
import type { LiarStrategy } from '../../faults/adversaries/adversary.ts';
import { LIARS } from '../../faults/adversaries/registry.ts';
import {
  DECIDABLE_NODES_MAX,
  robustnessCut,
  type Cut,
} from '../../algorithms/topology/conditions.ts';
import { leastInDegree } from '../../algorithms/topology/graph.ts';
import { liarIds, nodeIds } from '../../experiment/schema/nodes.ts';
import { abbreviateIds } from '../../experiment/schema/rules/nodes.ts';
import { findCut, agreementGraphOf } from './graph.ts';
import type { AgreementExperiment } from './schema.ts';

/** Why the graph is not known to tolerate f liars; undefined if it tolerates them. */
export function graphWeakness(experiment: AgreementExperiment): string | undefined {
  const { f } = experiment.agreement;
  const ids = nodeIds(experiment);
  const graph = agreementGraphOf(experiment);
  // Another rule refuses more faults than any graph tolerates.
  if (graph === undefined || ids.length <= 3 * f) return undefined;
  const cut = findCut(graph, f);
  if (cut === 'none') return undefined;
  // A cut that works with arbitrary lies may not work with these lies.
  const alike = allLieAlike(experiment);
  if (cut === 'undecided' || (alike && ids.length > DECIDABLE_NODES_MAX)) {
    return (
      `whether a graph like this tolerates f = ${f} is decided for at most ` +
      `${DECIDABLE_NODES_MAX} nodes, and there are ${ids.length}; larger ones need ` +
      `${2 * f + 1} nodes that speak to all and hear all, as {kind: core, size: ${2 * f + 1}} ` +
      'has them'
    );
  }
  if (alike) {
    const split = robustnessCut(graph, f + 1, f + 1);
    return split && describeSplit(split, ids, f + 1);
  }
  const message = `the graph does not tolerate f = ${f}: ${describeCut(cut, ids, f + 1)}`;
  const degree = leastInDegree(graph);
  const hint =
    f === 0 || degree > 2 * f
      ? ''
      : `; each node has to hear more than 2f others, and one hears ${degree}`;
  return message + hint;
}

/**
 * Whether all possibly faulty nodes are liars that send every node the same value, and the rule benefits from
 * that.
 */
function allLieAlike(experiment: AgreementExperiment): boolean {
  const { liars } = experiment.faults;
  const { rule, f } = experiment.agreement;
  const strategy: LiarStrategy | undefined = liars && LIARS[liars.strategy];
  return rule === 'w-msr' && strategy?.symmetry === 'symmetric' && liarIds(experiment).length >= f;
}

/** Describes two groups that liars can keep apart even when they send every node the same value. */
function describeSplit({ left, right, faulty }: Cut, ids: readonly NodeId[], r: number): string {
  const set = setFormatter(ids);
  return (
    `the graph is not (${r}, ${r})-robust, which w-msr needs even if liars send the same ` +
    `value to all: but for F = ${set(faulty)}, no node of L = ${set(left)} hears ${r} nodes ` +
    `outside L, and no node of R = ${set(right)} hears ${r} outside R`
  );
}

/** Two groups that can be kept apart, in words. */
function describeCut(
  { left, right, faulty }: Cut,
  ids: readonly NodeId[],
  threshold: number,
): string {
  const set = setFormatter(ids);
  const many = `${threshold} ${threshold === 1 ? 'node' : 'nodes'}`;
  return (
    `with F = ${set(faulty)} lying, no node of L = ${set(left)} hears ${many} outside L and F, and ` +
    `no node of R = ${set(right)} hears ${many} outside R and F`
  );
}

function setFormatter(ids: readonly NodeId[]): (members: readonly number[]) => string {
  return (members) => `{${abbreviateIds(members.flatMap((i) => ids[i] ?? []))}}`;
}
