/**
 * The history of a run, which lists client and nemesis operations in order. It's the only record of the run that
 * workload checkers read. Source: Jepsen's histories.
 */
import type { BigJson } from '../json.ts';

/** A client process number, or the nemesis. */
export type ProcessId = number | 'nemesis';

/**
 * An operation starts with `invoke` and completes with `ok`, `fail` (it definitely didn't happen), or `info` (its
 * outcome is indefinite, and the process is never used again). The nemesis only records `info`.
 */
export type OpType = 'invoke' | 'ok' | 'fail' | 'info';

export interface Op {
  /** The zero-based position in the history. */
  readonly index: number;
  readonly process: ProcessId;
  readonly type: OpType;
  /** The operation's function, such as `broadcast`, `read`, `txn`, or `start-partition`. */
  readonly f: string;
  readonly value: BigJson;
  /** Nanoseconds since the start of the run. */
  readonly time: number;
  /** Why the operation didn't succeed: `['timeout']` or `[name, code, text]`. */
  readonly error?: BigJson;
  /** Marks operations that run after recovery, such as final reads. */
  readonly final?: true;
  /** The node that the operation was sent to. Absent for nemesis operations. */
  readonly node?: string;
}

export type OperationHistory = readonly Op[];

/** An invocation paired with its completion. The completion is absent if the run ended first. */
export interface HistoryCall {
  readonly invoke: Op;
  readonly completion?: Op;
}

/** Pairs client invocations with their completions, in invocation order. Runs in linear time. */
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
