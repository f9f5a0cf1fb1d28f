/**
 * Builds the result of a transaction checker, which groups anomalies by name and explains each cycle. Also adds
 * process-order and real-time edges to the dependency graph.
 */
import type { BigJson } from '../../../json.ts';
import type { CheckResult } from '../../verdict.ts';
import { opToJson } from '../values.ts';
import type { Anomaly } from './anomalies.ts';
import { findCycles, type FoundCycle } from './cycles.ts';
import type { DependencyGraph, EdgeReason } from './dependency-graph.ts';
import type { AnomalyCase } from './non-cycle-anomalies.ts';
import { isForbidden, violatedModels } from './models.ts';
import type { Transaction } from './transaction.ts';
import { groupBy } from '../../../../core/maps.ts';
import { itemAt } from '../../../../core/item-at.ts';

export interface TransactionCheckOptions {
  /** Names from `CONSISTENCY_MODELS`. The history must satisfy all of them. */
  readonly consistencyModels: readonly string[];
}

/** The maximum number of cases listed for each anomaly. */
const CASES_MAX = 8;

/** The output of the list or register checker, before the search for cycles. */
interface Findings {
  readonly cases: ReadonlyMap<Anomaly, readonly AnomalyCase[]>;
  readonly graph: DependencyGraph;
  /** Explains why a data dependency orders the first transaction before the second. */
  readonly explain: (reason: EdgeReason, from: string, to: string) => string;
  /** Whether an incomplete search makes the verdict `unknown`. This is false for registers, as in Maelstrom. */
  readonly unknownIfIncomplete: boolean;
}

/** Searches for cycles that the models forbid and combines them with the other findings. */
export function transactionResult(
  transactions: readonly Transaction[],
  { cases, graph, explain, unknownIfIncomplete }: Findings,
  { consistencyModels }: TransactionCheckOptions,
): CheckResult {
  const forbidden = (type: Anomaly): boolean => isForbidden(type, consistencyModels);
  if (forbidden('G2-item-realtime') || forbidden('G0-realtime')) linkRealtime(graph, transactions);
  else if (forbidden('G2-item-process') || forbidden('G0-process'))
    linkProcesses(graph, transactions);
  const { cycles, gaveUp } = findCycles(graph, forbidden);
  const anomalies = new Map<Anomaly, readonly AnomalyCase[]>();
  for (const [type, found] of groupBy(cycles, (cycle) => cycle.type)) {
    anomalies.set(
      type,
      found.map((cycle) => cycleCase(cycle, transactions, explain)),
    );
  }
  for (const [type, found] of cases) {
    if (found.length > 0 && forbidden(type)) anomalies.set(type, found);
  }
  const types = [...anomalies.keys()].toSorted();
  const isIncomplete = unknownIfIncomplete && gaveUp.length > 0;
  if (types.length === 0 && !isIncomplete) return { 'valid?': true };
  const { not, alsoNot } = violatedModels(types);
  return {
    'valid?': types.length > 0 ? false : 'unknown',
    'anomaly-types': [...types, ...(isIncomplete ? ['cycle-search-timeout'] : [])],
    anomalies: Object.fromEntries(types.map((type) => [type, casesToJson(anomalies.get(type))])),
    ...(isIncomplete ? { 'searches-given-up': [...gaveUp] } : {}),
    not,
    'also-not': alsoNot,
  };
}

function casesToJson(cases: readonly AnomalyCase[] = []): BigJson {
  return cases.slice(0, CASES_MAX).map(({ details, explanation }) => ({ explanation, ...details }));
}

function cycleCase(
  { type, steps }: FoundCycle,
  transactions: readonly Transaction[],
  explain: Findings['explain'],
): AnomalyCase {
  const members = steps.map(({ from }) => itemAt(transactions, from));
  const sentences = steps.map((step, i) => {
    const [from, to] = [itemAt(transactions, step.from).name, itemAt(transactions, step.to).name];
    const start = i > 0 && i === steps.length - 1 ? 'but ' : '';
    return `${start}${from} must precede ${to} because ${explainEdge(step.reason, from, to, explain)}`;
  });
  return {
    explanation: `${sentences.join('; ')}. These transactions (${members.map(({ name }) => name).join(', ')}) form a cycle`,
    details: {
      type,
      cycle: members.map(({ op }) => opToJson(op)),
      steps: steps.map(({ reason: { relation, ...versions } }) => ({
        type: relation,
        ...versions,
      })),
    },
  };
}

function explainEdge(
  reason: EdgeReason,
  from: string,
  to: string,
  explain: Findings['explain'],
): string {
  if (reason.relation === 'process') return `the same process ran ${from} before ${to}`;
  if (reason.relation === 'realtime') return `${from} completed before ${to} started`;
  return explain(reason, from, to);
}

/** Links each transaction to the next transaction from the same process. */
function linkProcesses(graph: DependencyGraph, transactions: readonly Transaction[]): void {
  const last = new Map<unknown, Transaction>();
  for (const transaction of transactions) {
    const { process } = transaction.op;
    const before = last.get(process);
    if (before !== undefined)
      graph.link(before.number, transaction.number, { relation: 'process' });
    last.set(process, transaction);
  }
}

/**
 * Links each successful transaction to the transactions that started after it completed, omitting transitive edges.
 * `frontier` holds the completed transactions that get an edge to each new transaction. When T completes, it replaces
 * its predecessors in `frontier`, because paths through T cover them. In-degrees are thus bounded by the concurrency.
 */
function linkRealtime(graph: DependencyGraph, transactions: readonly Transaction[]): void {
  const frontier = new Set<Transaction>();
  const ends = transactions
    .filter(({ type }) => type === 'ok')
    .toSorted((a, b) => (a.completed ?? 0) - (b.completed ?? 0));
  const before = new Map<Transaction, readonly Transaction[]>();
  let ended = 0;
  for (const transaction of transactions) {
    for (
      let end = ends[ended];
      end !== undefined && (end.completed ?? 0) < transaction.invoked;
      end = ends[++ended]
    ) {
      for (const earlier of before.get(end) ?? []) frontier.delete(earlier);
      frontier.add(end);
    }
    before.set(transaction, [...frontier]);
    for (const earlier of frontier) {
      graph.link(earlier.number, transaction.number, { relation: 'realtime' });
    }
  }
}
