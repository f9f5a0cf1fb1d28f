/** Whether the graph of an experiment tolerates its liars, and why not. */
import type { NodeId } from '../../core/ids.ts';
import type { LiarStrategy } from '../../faults/adversaries/adversary.ts';
import { LIARS } from '../../faults/adversaries/registry.ts';
import {
  cutBy,
  DECIDABLE_NODES_MAX,
  robustnessCut,
  type Cut,
} from '../../algorithms/topology/conditions.ts';
import { inNeighbours, leastInDegree, type Graph } from '../../algorithms/topology/graph.ts';
import { liarIds, nodeIds } from '../../experiment/schema/nodes.ts';
import { abbreviateIds } from '../../experiment/schema/rules/nodes.ts';
import { findCut, agreementGraphOf } from './graph.ts';
import type { AgreementExperiment } from './schema.ts';
import { isRobustCirculant } from '../../algorithms/topology/conditions-any-size.ts';
import { count, joinWords } from '../../core/wording.ts';
import type { Complaint } from '../../experiment/schema/rules/rule.ts';

type Weakness = string | Complaint;

/** Why the graph is not known to tolerate its liars; undefined if it tolerates them. */
export function graphWeakness(experiment: AgreementExperiment): Weakness | undefined {
  const graph = agreementGraphOf(experiment);
  if (graph === undefined) return undefined;
  const { f, fPer } = experiment.agreement;
  if (fPer !== 'neighbourhood') {
    // Another rule refuses more faults than any graph tolerates.
    return graph.length <= 3 * f && !allLieAlike(experiment)
      ? undefined
      : totalWeakness(experiment, graph);
  }
  const isTotal = liarIds(experiment).length <= f && totalWeakness(experiment, graph) === undefined;
  return isTotal ? undefined : localWeakness(experiment, graph);
}

/** Whether n > 3f is replaced by a condition on the graph, which `graphWeakness` decides. */
export function needsNoThirds(experiment: AgreementExperiment): boolean {
  return experiment.agreement.fPer === 'neighbourhood' || allLieAlike(experiment);
}

/** With f faulty nodes in all. */
function totalWeakness(experiment: AgreementExperiment, graph: Graph): Weakness | undefined {
  const { f } = experiment.agreement;
  const ids = nodeIds(experiment);
  const cut = findCut(graph, f);
  if (cut === 'none' && ids.length > 3 * f) return undefined;
  // A cut that works with arbitrary lies may not work with these lies.
  if (allLieAlike(experiment)) return weaknessAgainstEqualLies(graph, ids, f);
  if (cut === 'undecided') return undecidedText(ids.length, f);
  if (cut === 'none') return `${ids.length} nodes do not tolerate f = ${f}`;
  if (f === 0) {
    const set = setFormatter(ids);
    return `no node reaches all the others: neither ${set(cut.left)} nor ${set(cut.right)} hears from any node outside the group`;
  }
  const message = `the graph does not tolerate f = ${f}: ${describeCut(cut, ids, f + 1)}`;
  const degree = leastInDegree(graph);
  const hints = [
    ...(degree <= 2 * f
      ? [`each node has to hear more than 2f others, and one hears ${degree}`]
      : []),
    ...(weaknessAgainstEqualLies(graph, ids, f) === undefined ? [equalLiesHint(f)] : []),
  ];
  return { text: message, fix: hints.length === 0 ? undefined : hints.join('; ') };
}

/** What tolerates f liars that tell all nodes the same. */
function equalLiesHint(f: number): string {
  const strategies = Object.entries(LIARS).flatMap(([name, { symmetry }]) =>
    symmetry === 'symmetric' ? [name] : [],
  );
  return `w-msr tolerates ${count(f, 'liar')} on it, if faults.liars has the strategy ${joinWords(strategies, 'or')}, by which all nodes are told the same`;
}

/** W-MSR needs an (f + 1, f + 1)-robust graph, and a complete one is that with n > 2f (LeBlanc et al. 2013). */
function weaknessAgainstEqualLies(
  graph: Graph,
  ids: readonly NodeId[],
  f: number,
): Weakness | undefined {
  const { length: n } = ids;
  if (n <= 2 * f)
    return `even if liars tell all nodes the same, f = ${f} needs more than ${2 * f} nodes`;
  if (leastInDegree(graph) === n - 1) return undefined;
  if (n > DECIDABLE_NODES_MAX) return undecidedText(n, f);
  const split = robustnessCut(graph, f + 1, f + 1);
  return split && describeSplit(split, ids, f + 1);
}

/** With f liars among the senders of each honest node, the honest nodes must be (f + 1)-robust (LeBlanc et al. 2013). */
function localWeakness(experiment: AgreementExperiment, graph: Graph): Weakness | undefined {
  const { f, rule } = experiment.agreement;
  const ids = nodeIds(experiment);
  const liars = liarIds(experiment).map((id) => ids.indexOf(id));
  const senders = inNeighbours(graph);
  const few = senders.findIndex(({ length }, node) => length <= 2 * f && !liars.includes(node));
  if (rule === 'iabc' && f > 0 && few >= 0)
    return {
      text: `iabc drops 2f values, but ${ids[few]} hears only ${senders[few]?.length}`,
      fix: 'use w-msr, or more edges',
    };
  if (isRobustCirculant(graph, f)) return undefined;
  if (ids.length > DECIDABLE_NODES_MAX) return undecidedText(ids.length, f, 'neighbourhood');
  const cut = cutBy(liars, graph, f + 1);
  return cut && `the honest nodes are not ${f + 1}-robust: ${describeCut(cut, ids, f + 1)}`;
}

/** Says so if an honest node hears more than f liars. */
export function crowdedNeighbourhood(experiment: AgreementExperiment): string | undefined {
  const { f } = experiment.agreement;
  const [ids, liars] = [nodeIds(experiment), liarIds(experiment)];
  if (f === 0 && liars.length > 0) return 'agreement.f = 0 allows no liars';
  for (const [node, senders] of inNeighbours(agreementGraphOf(experiment) ?? []).entries()) {
    const [id, lying] = [
      ids[node],
      senders.flatMap((sender) => liars.filter((liar) => liar === ids[sender])),
    ];
    if (id !== undefined && !liars.includes(id) && lying.length > f)
      return `${id} hears ${count(lying.length, 'liar')} (${abbreviateIds(lying)}), which is more than agreement.f = ${f}`;
  }
  return undefined;
}

function undecidedText(n: number, f: number, per = 'graph'): Complaint {
  const size = 2 * f + 1;
  const core = `${size} nodes that speak to all and hear all, as {kind: core, size: ${size}} has them, or `;
  return {
    text: `whether a graph like this tolerates f = ${f} is decided for at most ${DECIDABLE_NODES_MAX} nodes, and there are ${n}`,
    fix:
      `larger ones need ${per === 'graph' ? core : ''}edges from each node to the next ${4 * f + 1}, as {kind: chord} ` +
      `has them with the offsets 1 to ${4 * f + 1}`,
  };
}

/** Whether all possibly faulty nodes are liars that send every node the same value, and the rule can benefit from that. */
function allLieAlike(experiment: AgreementExperiment): boolean {
  const { liars } = experiment.faults;
  const { rule, f } = experiment.agreement;
  const strategy: LiarStrategy | undefined = liars && LIARS[liars.strategy];
  return rule !== 'iabc' && strategy?.symmetry === 'symmetric' && liarIds(experiment).length >= f;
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
