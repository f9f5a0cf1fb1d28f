/** Computes a lower bound on how far polls lagged behind the log. Source: `jepsen.tests.kafka/realtime-lag`. */
import { maxInteger, type Integer, type BigJsonObject } from '../../../json.ts';
import { callsOf, type OperationHistory, type ProcessId } from '../../history.ts';
import { jsonListOf } from '../values.ts';
import type { LogEntry, LogOps } from './log-ops.ts';

/** A log offset and the time, in nanoseconds, when it was first known to exist. */
interface KnownOffset {
  readonly time: number;
  readonly offset: Integer;
}

/**
 * Returns the poll that lagged the most. A poll's lag is how long, in seconds, the process's first unread offset had
 * been known to exist when the poll started. All fields are 0 if no poll lagged.
 */
export function worstRealtimeLag(history: OperationHistory, ops: LogOps): BigJsonObject {
  const known = knownOffsets(ops);
  const polls = new Map(ops.polls.map((poll) => [poll.op.index, poll] as const));
  const positions = new Map<ProcessId, Map<string, Integer>>();
  let worst: BigJsonObject = { time: 0, lag: 0 };
  let worstNs = 0;
  const byEnd = callsOf(history).toSorted(
    (a, b) => (a.completion?.index ?? Infinity) - (b.completion?.index ?? Infinity),
  );
  for (const { invoke, completion } of byEnd) {
    if (completion?.type !== 'ok') continue;
    const { process } = completion;
    const before = positions.get(process) ?? new Map<string, Integer>();
    if (completion.f === 'assign') {
      const keys = jsonListOf(completion.value).filter((key) => typeof key === 'string');
      positions.set(process, new Map(keys.map((key) => [key, before.get(key) ?? -1] as const)));
    }
    const poll = polls.get(completion.index);
    if (poll === undefined) continue;
    for (const [key, entries] of poll.logs) {
      before.set(key, maxInteger(before.get(key) ?? -1, highestOf(entries)));
    }
    positions.set(process, before);
    for (const [key, offset] of before) {
      const unread = firstAfter(known.get(key) ?? [], offset);
      const lagNs = unread === undefined ? 0 : invoke.time - unread.time;
      if (lagNs <= worstNs) continue;
      worstNs = lagNs;
      worst = { process, key, time: invoke.time / 1e9, lag: lagNs / 1e9 };
    }
  }
  return worst;
}

/** For each log, lists each increase in the highest known offset and when it happened, in order. */
function knownOffsets({ sends, polls }: LogOps): ReadonlyMap<string, readonly KnownOffset[]> {
  const seen = [
    ...sends.flatMap(({ op, key, offset }) => (offset === undefined ? [] : [{ op, key, offset }])),
    ...polls.flatMap(({ op, logs }) =>
      [...logs].map(([key, entries]) => ({
        op,
        key,
        offset: highestOf(entries),
      })),
    ),
  ].toSorted((a, b) => a.op.index - b.op.index);
  const known = new Map<string, KnownOffset[]>();
  for (const { op, key, offset } of seen) {
    const list = known.get(key) ?? [];
    known.set(key, list);
    if (offset > (list.at(-1)?.offset ?? -1)) list.push({ time: op.time, offset });
  }
  return known;
}

/** Returns the first known offset after `offset`. Searches backward because clients usually read near the end. */
function firstAfter(known: readonly KnownOffset[], offset: Integer): KnownOffset | undefined {
  return known[known.findLastIndex((entry) => entry.offset <= offset) + 1];
}

function highestOf(entries: readonly LogEntry[]): Integer {
  return entries.reduce<Integer>((highest, { offset }) => maxInteger(highest, offset), -1);
}
