/** Converts a state that the model checker reached into a trace, so that the usual checks can run on it. */
import { MASTER } from '../core/ids.ts';
import type { Fact } from '../core/process.ts';
import type { ReachedState } from '../sim/explore/explorer.ts';
import type { TraceRecord } from '../trace/record.ts';

/** Yields the records of a run that ended in this state. All timestamps are 0. */
export function* exploredTraceOf({ outlines }: ReachedState): Generator<TraceRecord, void> {
  const master = { node: MASTER, at: 0 };
  yield { ...master, seq: 0, kind: 'run', clock: 'virtual' };
  for (const [node, { facts, afterSends }] of outlines) {
    const crash: readonly Fact[] = afterSends === undefined ? [] : [{ kind: 'crash', afterSends }];
    for (const [seq, fact] of [...facts, ...crash].entries()) yield { node, seq, at: 0, ...fact };
  }
  yield { ...master, seq: 1, kind: 'end', orderly: true, cause: 'explored' };
}
