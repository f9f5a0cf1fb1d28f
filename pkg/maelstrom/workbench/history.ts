/**
 * The history of a run: the operations of clients and of the nemesis, in order. The checkers of workloads read nothing
 * else. Source: Jepsen's histories.
 */
import type { BigJson } from '../json.ts';

/** The number of a client process, or the nemesis. */
export type ProcessId = number | 'nemesis';

/**
 * `invoke` begins an operation. It ends with `ok`, with `fail` (it certainly did not happen), or with `info`
 * (unknown; the process is not used again). The nemesis only records `info`.
 */
export type OpType = 'invoke' | 'ok' | 'fail' | 'info';

export interface Op {
  /** The position in the history, from 0. */
  readonly index: number;
  readonly process: ProcessId;
  readonly type: OpType;
  /** The function: `broadcast`, `read`, `txn`, `start-partition`, ... */
  readonly f: string;
  readonly value: BigJson;
  /** Nanoseconds since the start of the run. */
  readonly time: number;
  /** Why an operation did not end with `ok`: `['timeout']`, or `[name, code, text]`. */
  readonly error?: BigJson;
  /** Marks the operations after recovery, such as final reads. */
  readonly final?: true;
  /** The node to which the operation was sent; absent for the nemesis. */
  readonly node?: string;
}

export type OperationHistory = readonly Op[];

/** An invocation with its completion, which is absent if the run ended first. */
export interface HistoryCall {
  readonly invoke: Op;
  readonly completion?: Op;
}

/** The calls of clients in order of invocation. O(length). */
export function callsOf(history: OperationHistory): readonly HistoryCall[] {
  const calls: { readonly invoke: Op; completion?: Op }[] = [];
  const open = new Map<ProcessId, (typeof calls)[number]>();
  for (const op of history) {
    if (op.process === 'nemesis') continue;
    if (op.type === 'invoke') {
      const call = { invoke: op };
      calls.push(call);
      open.set(op.process, call);
    } else {
      const call = open.get(op.process);
      if (call !== undefined) call.completion = op;
      open.delete(op.process);
    }
  }
  return calls;
}
