/** Determines whether an experiment's graph tolerates its Byzantine nodes, and explains why if it doesn't. */
import type { NodeId } from '../../core/ids.ts';
import { BYZANTINE_STRATEGIES, strategyTraits } from '../../faults/adversaries/registry.ts';
import {
  cutBy,
  DECIDABLE_NODES_MAX,
  robustnessCut,
  type Cut,
} from '../../algorithms/topology/conditions.ts';
import { inNeighbours, leastInDegree, type Graph } from '../../algorithms/topology/graph.ts';
import { byzantineIds, nodeIds } from '../../experiment/schema/nodes.ts';
import { abbreviateIds } from '../../experiment/schema/rules/nodes.ts';
import { findCut, agreementGraphOf, hasFailingEdges, stagesOf } from './graph.ts';
import type { AgreementExperiment } from './schema.ts';
import { isRobustCirculant } from '../../algorithms/topology/conditions-any-size.ts';
import { count, joinWords } from '../../core/wording.ts';
import type { RuleViolation } from '../../experiment/schema/rules/rule.ts';

type Weakness = string | (RuleViolation & { readonly isUndecided?: true });

/** Whether a graph that `graphWeakness` rejects might tolerate f faults after all. */
export function mayTolerate(experiment: AgreementExperiment): boolean {
  const { f, fPer } = experiment.agreement;
  // Every (f + 1, f + 1)-robust graph has an in-degree of at least 2f (LeBlanc et al. 2013).
  const needed = fPer === 'neighbourhood' ? f + 1 : 2 * f + Number(!allFaultsSymmetric(experiment));
  if (hasFailingEdges(experiment) || leastInDegree(agreementGraphOf(experiment) ?? []) < needed)
    return false;
  const weakness = graphWeakness(experiment);
  return (
    stagesOf(experiment) !== undefined ||
    (typeof weakness === 'object' && weakness.isUndecided === true)
  );
}

/** Explains why the graph isn't known to tolerate its Byzantine nodes. Returns undefined if it does tolerate them. */
export function graphWeakness(experiment: AgreementExperiment): Weakness | undefined {
  const graph = agreementGraphOf(experiment);
  if (graph === undefined) return undefined;
  const { f, fPer } = experiment.agreement;
  if (f > 0 && hasFailingEdges(experiment))
    return `No graph is proven to tolerate f = ${f} if its edges fail at random (agreement.edgeProbability)`;
  // Without faults, a changing graph converges if its union has a root (Ren and Beard 2005), which is the usual test.
  const stages = stagesOf(experiment);
  if (stages !== undefined && f > 0) return sequenceWeakness(experiment, stages);
  if (fPer !== 'neighbourhood') {
    // With n <= 3f, no graph tolerates asymmetric faults. Report nothing here, because another rule checks n and f.
    return graph.length <= 3 * f && !allFaultsSymmetric(experiment)
      ? undefined
      : totalWeakness(experiment, graph);
  }
  const isTotal =
    byzantineIds(experiment).length <= f && totalWeakness(experiment, graph) === undefined;
  return isTotal ? undefined : localWeakness(experiment, graph);
}

/**
 * W-MSR converges if a graph that tolerates the faults recurs at bounded intervals (LeBlanc et al. 2013). In the rounds
 * between, a node stays within the honest range and keeps a fixed share of its own value, so no progress is undone.
 */
function sequenceWeakness(
  { agreement: { rule, f } }: AgreementExperiment,
  stages: readonly AgreementExperiment[],
): Weakness | undefined {
  if (rule !== 'w-msr') return 'On a changing graph, only w-msr is proven to tolerate faults';
  if (stages.some((stage) => graphWeakness(stage) === undefined)) return undefined;
  return `Convergence is proven only if one graph in the sequence tolerates f = ${f} on its own, and none of these is known to`;
}

/** Whether the n > 3f requirement is replaced by the graph condition that `graphWeakness` checks. */
export function hasGraphCondition(experiment: AgreementExperiment): boolean {
  return experiment.agreement.fPer === 'neighbourhood' || allFaultsSymmetric(experiment);
}

/** Handles the f-total model, which allows f faulty nodes in the whole graph. */
function totalWeakness(experiment: AgreementExperiment, graph: Graph): Weakness | undefined {
  const { f } = experiment.agreement;
  const ids = nodeIds(experiment);
  const cut = findCut(graph, f);
  if (cut === 'none' && ids.length > 3 * f) return undefined;
  // Use a weaker graph condition if each Byzantine node must send the same value to all nodes.
  if (allFaultsSymmetric(experiment)) return symmetricFaultWeakness(graph, ids, f);
  if (cut === 'undecided') return undecidedText(ids.length, f);
  if (cut === 'none') return `${ids.length} nodes can't tolerate f = ${f}`;
  if (f === 0) {
    const set = setFormatter(ids);
    return `No node can reach all the others, because neither ${set(cut.left)} nor ${set(cut.right)} receives messages from outside its group`;
  }
  const message = `The graph doesn't tolerate f = ${f}. ${describeCut(cut, ids, f + 1)}`;
  const degree = leastInDegree(graph);
  const hints = [
    ...(degree <= 2 * f
      ? [
          `Each node must receive from more than 2f neighbors, but one node receives from only ${degree}`,
        ]
      : []),
    ...(symmetricFaultWeakness(graph, ids, f) === undefined ? [symmetricFaultHint(f)] : []),
  ];
  return { text: message, fix: hints.length === 0 ? undefined : hints.join('. ') };
}

/** Suggests a setup that tolerates f Byzantine nodes, provided that each sends the same value to every node. */
function symmetricFaultHint(f: number): string {
  const strategies = Object.entries(BYZANTINE_STRATEGIES).flatMap(([name, { symmetry }]) =>
    symmetry === 'symmetric' ? [name] : [],
  );
  return `On this graph, w-msr tolerates ${count(f, 'Byzantine node')} if faults.liars.strategy sends the same value to all nodes (${joinWords([...strategies, 'a file with symmetric: true'], 'or')})`;
}

/** Checks that the graph is (f + 1, f + 1)-robust, as W-MSR requires (LeBlanc et al. 2013). This needs n > 2f. */
function symmetricFaultWeakness(
  graph: Graph,
  ids: readonly NodeId[],
  f: number,
): Weakness | undefined {
  const { length: n } = ids;
  if (n <= 2 * f)
    return `Tolerating f = ${f} requires more than ${2 * f} nodes, even if each Byzantine node sends the same value to all nodes`;
  if (leastInDegree(graph) === n - 1) return undefined;
  if (n > DECIDABLE_NODES_MAX) return undecidedText(n, f);
  const split = robustnessCut(graph, f + 1, f + 1);
  return split && describeSplit(split, ids, f + 1);
}

/** Handles the f-local model, in which the subgraph of honest nodes must be (f + 1)-robust (LeBlanc et al. 2013). */
function localWeakness(experiment: AgreementExperiment, graph: Graph): Weakness | undefined {
  const { f, rule } = experiment.agreement;
  const ids = nodeIds(experiment);
  const liars = byzantineIds(experiment).map((id) => ids.indexOf(id));
  const senders = inNeighbours(graph);
  const few = senders.findIndex(({ length }, node) => length <= 2 * f && !liars.includes(node));
  if (rule === 'iabc' && f > 0 && few >= 0)
    return {
      text: `iabc discards 2f values, but ${ids[few]} receives only ${count(senders[few]?.length ?? 0, 'value')}`,
      fix: 'Use w-msr or add edges',
    };
  if (isRobustCirculant(graph, f)) return undefined;
  if (ids.length > DECIDABLE_NODES_MAX) return undecidedText(ids.length, f, 'neighbourhood');
  const cut = cutBy(liars, graph, f + 1);
  return cut && `The honest nodes aren't ${f + 1}-robust. ${describeCut(cut, ids, f + 1)}`;
}

function undecidedText(n: number, f: number, per = 'graph'): Weakness {
  const size = 2 * f + 1;
  const core = `${size} nodes that send to and receive from all others, as in {kind: core, size: ${size}}, or `;
  return {
    isUndecided: true,
    text: `Murmuration can't verify that this ${n}-node graph tolerates f = ${f}, because it can check graphs like this only for up to ${DECIDABLE_NODES_MAX} nodes`,
    fix:
      `A larger graph needs ${per === 'graph' ? core : ''}edges from each node to the next ${4 * f + 1} nodes, as in {kind: chord} ` +
      `with offsets 1 to ${4 * f + 1}`,
  };
}

/** Whether all f faulty nodes are Byzantine but never equivocate, and the averaging rule can benefit from that. */
function allFaultsSymmetric(experiment: AgreementExperiment): boolean {
  const { liars } = experiment.faults;
  const { rule, f } = experiment.agreement;
  const strategy = liars && strategyTraits(liars.strategy);
  return (
    rule !== 'iabc' && strategy?.symmetry === 'symmetric' && byzantineIds(experiment).length >= f
  );
}

/** Describes two groups that Byzantine nodes can keep apart without equivocating. */
function describeSplit({ left, right, faulty }: Cut, ids: readonly NodeId[], r: number): string {
  const set = setFormatter(ids);
  return (
    `The graph isn't (${r}, ${r})-robust, which w-msr requires even if each Byzantine node sends the same ` +
    `value to all nodes. Apart from F = ${set(faulty)}, no node in L = ${set(left)} or ` +
    `R = ${set(right)} receives from ${r} or more nodes outside its own group`
  );
}

/** Describes two groups that Byzantine nodes can keep apart. */
function describeCut(
  { left, right, faulty }: Cut,
  ids: readonly NodeId[],
  threshold: number,
): string {
  const set = setFormatter(ids);
  return (
    `With F = ${set(faulty)} as the Byzantine nodes, the groups L = ${set(left)} and R = ${set(right)} can be kept apart, ` +
    `because no node in either group receives from ${threshold} or more honest nodes outside that group`
  );
}

function setFormatter(ids: readonly NodeId[]): (members: readonly number[]) => string {
  return (members) => `{${abbreviateIds(members.flatMap((i) => ids[i] ?? []))}}`;
}
