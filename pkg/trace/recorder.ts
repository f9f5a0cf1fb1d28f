/** Turns one node's events into trace records by adding the node ID, a sequence number, and a timestamp. */
import type { NodeId } from '../core/ids.ts';
import type { TraceRecord } from './record.ts';
import type { Fact } from '../core/process.ts';

/** Rounds a time to the microsecond, the precision of the trace. */
export function recordedMs(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}

/** @typeParam F The events that the node can record. */
export class Recorder<F extends Fact = Fact> {
  readonly #node: NodeId;
  readonly #now: () => number;
  readonly #sink: (record: TraceRecord) => void;
  #seq = 0;
  #last = 0;

  /** @param now Milliseconds since the start of the run. */
  constructor(node: NodeId, now: () => number, sink: (record: TraceRecord) => void) {
    this.#node = node;
    this.#now = now;
    this.#sink = sink;
  }

  /** Continues `seq` numbering after a restart. `records` is how many of this node's records the master has. */
  resume(records: number): void {
    this.#seq = records;
  }

  /** Records one event. Timestamps never decrease. */
  record(fact: F): void {
    this.#last = Math.max(this.#last, recordedMs(this.#now()));
    this.#sink({ node: this.#node, seq: this.#seq, at: this.#last, ...fact });
    this.#seq += 1;
  }
}
