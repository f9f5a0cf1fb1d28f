/**
 * Exports a trace in the Trace Event Format used by Perfetto, speedscope, and other profile viewers. Each node is a
 * process with one thread for rounds and one for steps. A step's slice covers everything the node did at one instant.
 * Values are counters, faults are async slices, and messages are flows between steps.
 *
 * https://docs.google.com/document/d/1CvAClvFfyA5R-PhYUmn5OOQtYMH4h6I0nSsKchNAySU
 */
import { quote } from '../../core/wording.ts';
import { MASTER, type NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import { MessageReader } from '../../trace/messages.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { recordText } from './record-text.ts';
import { Timeline } from '../../trace/timeline.ts';
import { numberOf } from '../../core/rounding.ts';

const [ROUNDS, STEPS, FAULTS] = [1, 2, 3];

/** Slices on the same thread must not touch, so we leave this gap at the end of each slice. */
const GAP_US = 0.5;

/** The maximum number of additional actions listed in a step's description. */
const MORE_MAX = 20;

type TraceEvent = Readonly<Record<string, unknown>>;

/** Everything that a node did at one instant. */
interface Step {
  readonly ts: number;
  readonly did: string[];
}

interface Round {
  readonly ts: number;
  readonly round: Json | undefined;
  readonly value: Json | undefined;
}

/** @returns the lines of a JSON file. */
export function* traceEvents(
  records: Iterable<TraceRecord>,
  ids: readonly NodeId[],
): Generator<string> {
  let isFirst = true;
  yield '{"displayTimeUnit":"ms","traceEvents":[\n';
  for (const event of eventsOf(records, ids)) {
    yield `${isFirst ? '' : ',\n'}${JSON.stringify(event)}`;
    isFirst = false;
  }
  yield '\n]}\n';
}

function* eventsOf(records: Iterable<TraceRecord>, ids: readonly NodeId[]): Generator<TraceEvent> {
  const events: TraceEvent[] = [];
  const writer = new Writer(ids, events);
  for (const record of records) {
    writer.observe(record);
    yield* events.splice(0);
  }
  writer.end();
  yield* events;
}

class Writer {
  readonly #events: TraceEvent[];
  readonly #pids: ReadonlyMap<NodeId, number>;
  readonly #steps = new Map<NodeId, Step>();
  readonly #rounds = new Map<NodeId, Round>();
  readonly #timeline = new Timeline();
  readonly #messages: MessageReader;
  #flows = 0;
  #now = 0;

  constructor(ids: readonly NodeId[], events: TraceEvent[]) {
    this.#events = events;
    this.#pids = new Map(ids.map((id, index) => [id, index + 1]));
    for (const [id, pid] of this.#pids) {
      this.#addMetadata(pid, 'process_name', { name: id });
      this.#addMetadata(pid, 'process_sort_index', { sort_index: pid });
      this.#addMetadata(pid, 'thread_name', { name: 'rounds' }, ROUNDS);
      this.#addMetadata(pid, 'thread_name', { name: 'steps' }, STEPS);
    }
    this.#messages = new MessageReader(({ from, to, sentMs, receivedMs, body }) => {
      if (receivedMs === null || receivedMs < sentMs) return;
      this.#flows += 1;
      const flow = { cat: 'message', name: quote(body['kind']), id: this.#flows };
      this.#add(from, { ph: 's', ...flow, tid: STEPS, ts: micros(sentMs) });
      this.#add(to, { ph: 'f', bp: 'e', ...flow, tid: STEPS, ts: micros(receivedMs) });
    });
  }

  observe(record: TraceRecord): void {
    this.#now = micros(record.at);
    this.#messages.observe(record);
    this.#timeline.observe(record);
    if (record.node !== MASTER) this.#observeNode(record);
    else for (const id of this.#rounds.keys()) if (this.#timeline.isDead(id)) this.#endRound(id);
  }

  end(): void {
    for (const id of this.#pids.keys()) {
      this.#endStep(id);
      this.#endRound(id);
    }
    this.#addFaults();
    this.#messages.end();
  }

  #observeNode(record: TraceRecord): void {
    const { node, kind, value, round } = record;
    const ts = this.#now;
    if (kind === 'counts') return;
    const step = this.#steps.get(node);
    if (step?.ts !== ts) {
      this.#endStep(node);
      this.#steps.set(node, { ts, did: [recordText(record)] });
    } else {
      step.did.push(recordText(record));
    }
    if (kind === 'round') {
      this.#endRound(node);
      this.#rounds.set(node, { ts, round, value });
    }
    const counters = countersOf(value);
    if (counters !== undefined) this.#add(node, { ph: 'C', name: 'value', ts, args: counters });
    if (kind !== 'decide' && kind !== 'crash') return;
    this.#endRound(node);
    this.#add(node, { ph: 'i', s: 'p', name: recordText(record), tid: ROUNDS, ts });
  }

  /** Adds the faults as async slices, because faults can overlap. */
  #addFaults(): void {
    for (const [index, { kind, nodes, from, to }] of this.#timeline.disturbances.entries()) {
      for (const node of nodes) {
        const slice = { cat: 'fault', name: kind, id: `${index} ${node}`, tid: FAULTS };
        this.#add(node, { ph: 'b', ...slice, ts: micros(from) });
        this.#add(node, { ph: 'e', ...slice, ts: Math.min(micros(to), this.#now) });
      }
    }
  }

  #endStep(node: NodeId): void {
    const step = this.#steps.get(node);
    if (step === undefined) return;
    const { ts, did } = step;
    const [name, ...more] = did;
    const args = more.length === 0 ? {} : { args: { more: more.slice(0, MORE_MAX).join('; ') } };
    this.#add(node, { ph: 'X', name, tid: STEPS, ts, dur: GAP_US, ...args });
    this.#steps.delete(node);
  }

  /** Ends a node's round. A zero-length round (when several end together) becomes an instant event, not a slice. */
  #endRound(node: NodeId): void {
    const begun = this.#rounds.get(node);
    if (begun === undefined) return;
    const { ts, round, value } = begun;
    const event = { name: `round ${quote(round)}`, tid: ROUNDS, ts, args: { value } };
    const dur = this.#now - ts - GAP_US;
    this.#add(node, dur > 0 ? { ph: 'X', ...event, dur } : { ph: 'i', s: 't', ...event });
    this.#rounds.delete(node);
  }

  #addMetadata(pid: number, name: string, args: object, tid = 0): void {
    this.#events.push({ ph: 'M', name, pid, tid, ts: 0, args });
  }

  #add(node: NodeId, event: TraceEvent): void {
    this.#events.push({ pid: this.#pids.get(node), ...event });
  }
}

function micros(ms: number): number {
  return Math.round(ms * 1000);
}

/** Returns one counter for a number, or one per coordinate for a point. */
function countersOf(value: Json | undefined): Readonly<Record<string, number>> | undefined {
  const parts: readonly unknown[] = Array.isArray(value) ? value : [value];
  const numbers = parts.flatMap((part) => numberOf(part) ?? []);
  if (numbers.length < parts.length) return undefined;
  const nameOf = (index: number): string => (parts.length === 1 ? 'value' : `x${index + 1}`);
  return Object.fromEntries(numbers.map((number, index) => [nameOf(index), number]));
}
