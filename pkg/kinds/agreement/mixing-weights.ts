/** The mixing weights that `agreement.weights` asks for, and why they may not do. */
import { periodOf } from '../../algorithms/agreement/bounds/mixing-theory.ts';
import { mixingMatrix } from '../../algorithms/agreement/mixing.ts';
import type { AgreementPlan } from '../../algorithms/agreement/plan.ts';
import { inNeighbours, type Graph } from '../../algorithms/topology/graph.ts';
import {
  ONE,
  ZERO,
  compare,
  div,
  fraction,
  mul,
  sum,
  toText,
  type Rational,
} from '../../core/rational.ts';
import { count, formatExact } from '../../core/wording.ts';
import { nodeIds } from '../../experiment/schema/nodes.ts';
import type { ConfigRule } from '../../experiment/schema/rules/rule.ts';
import { agreementGraphOf, matrixOf, speaksToOf } from './graph.ts';
import { weightOf } from './weight-matrix.ts';
import type { AgreementExperiment } from './schema.ts';

type Weighted = Pick<AgreementExperiment, 'agreement' | 'nodes'>;

const FIELD = 'agreement.weights';

/** The field `weights` of the plan; undefined for equal weights. */
export function plannedWeights(experiment: Weighted): AgreementPlan['weights'] {
  const { weights = 'equal' } = experiment.agreement;
  const graph = agreementGraphOf(experiment);
  if (weights === 'equal' || graph === undefined) return undefined;
  const [ids, senders] = [nodeIds(experiment), inNeighbours(graph)];
  const rows = matrixOf(experiment) ?? [];
  const totals = rows.map((row) => sum(row.filter(({ n }) => n !== 0n)));
  const weightBetween = (i: number, j: number): Rational => {
    if (typeof weights === 'string')
      return fraction(1n, BigInt(1 + Math.max(graph[i]?.length ?? 0, graph[j]?.length ?? 0)));
    return 'step' in weights ? weightOf(weights.step) : div(rows[i]?.[j] ?? ZERO, totals[i] ?? ONE);
  };
  return Object.fromEntries(
    ids.map((id, i) => [
      id,
      Object.fromEntries((senders[i] ?? []).map((j) => [ids[j], toText(weightBetween(i, j))])),
    ]),
  );
}

export const weightRules: readonly ConfigRule<AgreementExperiment>[] = [
  {
    doc:
      '`agreement.weights` needs f = 0 and a built-in rule. No weight is negative, not even that of a node itself. ' +
      '`metropolis` and `step` need edges that go both ways. A matrix must converge.',
    reads: ['nodes', 'agreement.f', 'agreement.rule', 'agreement.topology', FIELD],
    check(experiment, refuse) {
      const problem = weightsProblem(experiment);
      if (problem !== undefined) refuse.withoutValue(FIELD, problem);
    },
  },
];

/** Why the weights cannot be used; undefined if they can. */
export function weightsProblem(experiment: Weighted): string | undefined {
  const { weights = 'equal', f, rule } = experiment.agreement;
  if (weights === 'equal') return undefined;
  if (f > 0) return `weights tolerate no faulty node, but f = ${f}; set f: 0, or leave them out`;
  if (typeof rule !== 'string')
    return 'a rule of your own chooses its weights itself; leave them out';
  const isMatrix = typeof weights === 'object' && 'matrix' in weights;
  const graph = agreementGraphOf(experiment);
  const problem = isMatrix ? matrixProblem(experiment) : graph && formulaProblem(experiment, graph);
  if (problem !== undefined || graph === undefined) return problem;
  const planned = plannedWeights(experiment);
  const plan = {
    ids: nodeIds(experiment),
    speaksTo: speaksToOf(experiment, graph),
    ...(planned && { weights: planned }),
  };
  const period = periodOf(mixingMatrix(plan));
  if (period === 1) return undefined;
  const remedy = isMatrix ? 'give a node some weight of its own' : 'use a smaller step';
  return `the values would not converge, but go round every ${period} rounds (rho = 1); ${remedy}`;
}

function formulaProblem(experiment: Weighted, graph: Graph): string | undefined {
  const { weights } = experiment.agreement;
  const ids = nodeIds(experiment);
  for (const [from, receivers] of graph.entries()) {
    const to = receivers.find((other) => graph[other]?.includes(from) !== true);
    if (to !== undefined)
      return `the edge from ${ids[from]} to ${ids[to]} goes only one way; use equal, or a matrix`;
  }
  if (typeof weights !== 'object' || !('step' in weights)) return undefined;
  const degree = Math.max(...graph.map(({ length }) => length));
  const step = weightOf(weights.step);
  if (compare(mul(step, fraction(BigInt(degree))), ONE) <= 0) return undefined;
  const node = ids[graph.findIndex(({ length }) => length === degree)];
  return `${node} has ${count(degree, 'neighbour')}, so a step of ${formatExact(step)} makes its own weight negative; use at most 1/${degree}`;
}

function matrixProblem(experiment: Weighted): string | undefined {
  const [ids, rows = []] = [nodeIds(experiment), matrixOf(experiment)];
  const { length: n } = ids;
  if (rows.length !== n || rows.some(({ length }) => length !== n))
    return `${count(n, 'node')} need a matrix of ${n} rows with ${n} numbers each`;
  const { topology } = experiment.agreement;
  const named = agreementGraphOf({ ...experiment, agreement: { topology } });
  for (const [i, row] of rows.entries()) {
    const negative = row.findIndex((entry) => entry.n < 0n);
    if (negative >= 0)
      return `${ids[i]} gives ${ids[negative]} the weight ${formatExact(row[negative] ?? ZERO)}, but negative weights aren't supported, because values could leave the range of the inputs`;
    if (row.every((entry) => entry.n === 0n))
      return `the row of ${ids[i]} has only zeros; give it a weight of its own`;
    const unheard = row.findIndex(
      (entry, j) => j !== i && entry.n > 0n && named?.[j]?.includes(i) === false,
    );
    if (unheard >= 0)
      return `${ids[i]} gives weight to ${ids[unheard]}, but does not hear it in agreement.topology; leave that out, as the matrix is the graph`;
  }
  return undefined;
}
