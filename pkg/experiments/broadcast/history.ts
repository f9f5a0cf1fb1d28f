/** A broadcast run read from its trace: the clients' requests to each node, the replies, and statistics on them. */
import type { Json } from '../../core/json.ts';
import type { BroadcastPlan } from '../../maelstrom/glomers/load/plan.ts';
import type { Op } from '../../maelstrom/workbench/history.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { ProcessHistory } from '../../checkers/process-history.ts';
import { RunHistory } from '../../checkers/run-history.ts';
import { checkSetFull } from '../../maelstrom/workbench/checkers/set-full.ts';
import { trafficOf } from '../../checkers/traffic.ts';

interface AnsweredOperation {
  readonly f: 'broadcast' | 'read';
  readonly value: Json;
  readonly at: number;
}

const NS_PER_MS = 1e6;

export class BroadcastNodeHistory extends ProcessHistory {
  readonly operations: AnsweredOperation[] = [];

  protected override read(record: TraceRecord): boolean {
    if (record.kind !== 'operation') return true;
    const { f, value, at } = record;
    if ((f !== 'broadcast' && f !== 'read') || value === undefined) return false;
    this.operations.push({ f, value, at });
    return true;
  }
}

export class BroadcastHistory extends RunHistory<BroadcastNodeHistory> {
  readonly plan: BroadcastPlan;

  constructor(plan: BroadcastPlan) {
    super(plan.ids.map((id) => new BroadcastNodeHistory(id)));
    this.plan = plan;
  }

  static of(plan: BroadcastPlan, records: Iterable<TraceRecord>): BroadcastHistory {
    const history = new BroadcastHistory(plan);
    for (const record of records) history.observe(record);
    return history;
  }

  /** The number of answered operations, over all clients. */
  get operationCount(): number {
    return [...this.nodes.values()].reduce((sum, { operations }) => sum + operations.length, 0);
  }

  /**
   * The operations in Jepsen's history format, for the checkers of the workbench. A node answers in the step in which
   * it receives the request, so each operation is invoked and completed at the same instant.
   */
  get jepsenOps(): readonly Op[] {
    const answered = [...this.nodes.values()].flatMap(({ id, operations }, process) =>
      operations.map((operation) => ({ ...operation, node: id, process })),
    );
    const inOrder = answered.toSorted((a, b) => a.at - b.at);
    return inOrder.flatMap(({ f, value, at, node, process }, i): Op[] => {
      const common = { process, f, time: Math.round(at * NS_PER_MS), node };
      return [
        { ...common, index: 2 * i, type: 'invoke', value: f === 'read' ? null : value },
        { ...common, index: 2 * i + 1, type: 'ok', value },
      ];
    });
  }
}

/** Maelstrom's statistics for a lab run, so that lab runs and Maelstrom runs can be compared. */
export interface BroadcastMeasures {
  readonly operations: number;
  readonly broadcasts: number;
  /** Messages between nodes per client operation, reads included. */
  readonly messagesPerOp: number;
  readonly stable: number;
  readonly lost: number;
  readonly neverRead: number;
  /** The time until every read returned a value, in ms, by quantile; empty if no value is stable. */
  readonly stableLatencies: Readonly<Record<string, number>>;
}

export function broadcastMeasures(history: BroadcastHistory): BroadcastMeasures {
  const operations = history.operationCount;
  const set = checkSetFull(history.jepsenOps, { add: 'broadcast' });
  const number = (key: string): number => (typeof set[key] === 'number' ? set[key] : 0);
  return {
    operations,
    broadcasts: number('attempt-count'),
    messagesPerOp: operations === 0 ? 0 : trafficOf(history).totals.sent / operations,
    stable: number('stable-count'),
    lost: number('lost-count'),
    neverRead: number('never-read-count'),
    stableLatencies: numbersIn(set['stable-latencies']),
  };
}

function numbersIn(value: unknown): Readonly<Record<string, number>> {
  if (typeof value !== 'object' || value === null) return {};
  return Object.fromEntries(
    Object.entries(value).filter(
      (entry): entry is [string, number] => typeof entry[1] === 'number',
    ),
  );
}
