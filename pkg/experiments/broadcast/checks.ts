/**
 * The checks of broadcast, in display order. Every value acknowledged to a client must eventually reach all nodes. The
 * counts come from the workbench's set-full checker. That checker calls a value stable if the last read of the whole
 * run has it, so this file also checks the last read of each node.
 */
import { duration } from '../../checkers/rounding.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import {
  conclude,
  type Outcome,
  worstOf,
  type Judgement,
  findingsOf,
  type Check,
} from '../../checkers/check.ts';
import { END_OF_RUN, Outages } from '../outages.ts';
import { lackOfTimeExcuse, neededMs } from '../../checkers/time-left.ts';
import { trafficOf } from '../../checkers/traffic.ts';
import { count, names } from '../../checkers/wording.ts';
import { type BroadcastHistory, type BroadcastNodeHistory, broadcastMeasures } from './history.ts';
import { checkAccounting } from '../../checkers/accounting.ts';

/** Without losses, a value reaches all nodes within this time plus a few hops, even after a fault. */
const REPAIR_MS = 8000;

/** The longest wait before nodes compare their values again, or repeat a request. */
const RETRY_MS = 4000;

/** An upper bound on the consecutive hops that a value, or a comparison of values, takes. */
const HOPS = 10;

/** The time that a link and a node add to each hop, on top of the configured delay. */
const HOP_MS = 20;

export const BROADCAST_CHECKS: readonly Check<BroadcastHistory>[] = [
  {
    name: 'nothing-lost',
    doc: 'in the end, every acknowledged value must be readable from every surviving node',
    check: checkNothingLost,
  },
  {
    name: 'accounting',
    doc: 'every message must be accounted for: it arrived, was lost in a crash, or was dropped by a planned fault',
    check: checkAccounting,
  },
];

export function judgeBroadcast(history: BroadcastHistory): Judgement {
  const checks = findingsOf(BROADCAST_CHECKS, history);
  return { verdict: worstOf(checks), checks };
}

/** A value that the last read of a node lacks. */
interface MissingValue {
  readonly node: NodeId;
  /** When the value was acknowledged. */
  readonly at: number;
  readonly readAt: number;
  /** The node had acknowledged or returned the value earlier. */
  readonly forgotten: boolean;
}

function checkNothingLost(history: BroadcastHistory): Outcome {
  const { broadcasts, stable, lost, neverRead, stableLatencies } = broadcastMeasures(history);
  const missing = missingValues(history);
  const lacking = [...new Set(missing.map(({ node }) => node))];
  // Without a later read at the same node, it is unknown whether the node has a value.
  const anomalies = [
    ...(lost > 0
      ? [`${count(lost, 'value')} disappeared after clients had read ${lost === 1 ? 'it' : 'them'}`]
      : []),
    ...(neverRead > 0 ? [`No client ever read ${count(neverRead, 'value')}`] : []),
  ];
  return conclude({
    violations:
      missing.length === 0
        ? []
        : [...anomalies, `The last answers of ${names(lacking)} lack values`],
    doubts: [
      ...(history.incompleteReason === undefined ? [] : [history.incompleteReason]),
      ...anomalies,
      ...(stable === 0 ? ['No client read a value.'] : []),
    ],
    excuse: excuseOf(history, missing),
    confirmed:
      `All ${count(broadcasts, 'value')} reached every node, in the median after ` +
      `${duration(stableLatencies['0.5'] ?? 0)}, at the latest after ${duration(stableLatencies['1'] ?? 0)}.`,
  });
}

/** The reason why the missing values may not be lost; undefined if at least one is certainly lost. */
function excuseOf(history: BroadcastHistory, missing: readonly MissingValue[]): string | undefined {
  // Values that a node has acknowledged but not yet forwarded are lost when it crashes.
  if ([...history.nodes.values()].some(({ dead, restarts }) => dead || restarts > 0)) {
    return 'a node that crashes forgets what it has not passed on';
  }
  const { plan } = history;
  // `flood` never resends a lost message, but a value may need one hop per node to arrive.
  if (plan.variant === 'flood') {
    const { droppedByFault, lostToCrash, lostToSevered } = trafficOf(history).totals;
    if (droppedByFault + lostToCrash + lostToSevered > 0) return undefined;
    const longestMs = plan.ids.length * ((plan.delayMs ?? 0) + HOP_MS);
    const [late] = missing.map(({ at, readAt }) =>
      lackOfTimeExcuse(history, at + longestMs, readAt),
    );
    return late === undefined ? undefined : `${late}. Set a higher broadcast.recoveryMs`;
  }
  const outages = new Outages(history);
  const { lastDisruptionAt, unimpairedSince } = outages;
  if (outages.wasPartitioned(END_OF_RUN)) return 'some nodes were cut off until the end';
  const needed = neededMs({
    firstMs: REPAIR_MS + HOPS * (plan.delayMs ?? 0),
    retryMs: RETRY_MS,
    // A digest, a request for the missing values, and the reply.
    messages: 3,
    loss: plan.loss ?? 0,
    events: history.operationCount * plan.ids.length,
  });
  const excuses = missing.map(({ at, readAt, forgotten }) =>
    forgotten
      ? undefined
      : lackOfTimeExcuse(history, Math.max(at, lastDisruptionAt, unimpairedSince) + needed, readAt),
  );
  return excuses.includes(undefined) ? undefined : excuses[0];
}

function missingValues(history: BroadcastHistory): readonly MissingValue[] {
  const nodes = [...history.nodes.values()];
  const acknowledged = nodes.flatMap(({ operations }) =>
    operations.flatMap(({ f, value, at }) => (f === 'broadcast' ? [{ value, at }] : [])),
  );
  return nodes.flatMap((node) => {
    const last = node.operations.findLast(({ f }) => f === 'read');
    if (node.dead || last === undefined) return [];
    const has = valuesIn(last.value);
    const lacking = acknowledged.filter(({ value, at }) => at < last.at && !has.has(value));
    if (lacking.length === 0) return [];
    const exposed = valuesExposedBy(node);
    return lacking.map(({ value, at }) => ({
      node: node.id,
      at,
      readAt: last.at,
      forgotten: exposed.has(value),
    }));
  });
}

/** The values that a node has acknowledged or returned to clients. */
function valuesExposedBy({ operations }: BroadcastNodeHistory): ReadonlySet<Json> {
  const exposed = new Set<Json>();
  for (const { f, value } of operations) {
    if (f === 'broadcast') exposed.add(value);
    else for (const item of valuesIn(value)) exposed.add(item);
  }
  return exposed;
}

function valuesIn(read: Json): ReadonlySet<Json> {
  return new Set(Array.isArray(read) ? (read as readonly Json[]) : []);
}
