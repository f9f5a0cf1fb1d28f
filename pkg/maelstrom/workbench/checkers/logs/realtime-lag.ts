/** A lower bound for how far polls were behind. Source: `jepsen.tests.kafka/realtime-lag`. */
import { maxInteger, type Integer, type BigJsonObject } from '../../../json.ts';
import { callsOf, type OperationHistory, type ProcessId } from '../../history.ts';
import { jsonListOf } from '../values.ts';
import type { LogEntry, LogOps } from './log-ops.ts';

/** An offset of a log was known to exist from this time on, in nanoseconds. */
interface KnownOffset {
  readonly time: number;
  readonly offset: Integer;
}

/**
 * The poll that was furthest behind. Its lag is how long, in seconds, the first offset that its process has not read
 * had been known to exist when the poll began. All fields are 0 if no poll was behind.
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

/** For each log, when each new highest offset became known, in order. */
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

/** The first known offset after this one. Clients usually read near the end, so the search starts there. */
function firstAfter(known: readonly KnownOffset[], offset: Integer): KnownOffset | undefined {
  return known[known.findLastIndex((entry) => entry.offset <= offset) + 1];
}

function highestOf(entries: readonly LogEntry[]): Integer {
  return entries.reduce<Integer>((highest, { offset }) => maxInteger(highest, offset), -1);
}
