/** Records the history as a run progresses, storing long read results compactly. */
import type { BigJson } from '../json.ts';
import { toNanoseconds } from './network/message-recorder.ts';
import type { OperationHistory, Op } from './history.ts';

/** An operation without its index and time. */
type HistoryEntry = Omit<Op, 'index' | 'time'>;

/** Result lists with at least this many items are stored compactly. */
const LONG_READ_MIN = 32;

export class HistoryWriter {
  readonly #ops: Op[] = [];
  readonly #reads = new ReadStore();
  #invoked = 0;
  #ok = 0;

  /** @param ms Milliseconds since the start of the run. */
  add(entry: HistoryEntry, ms: number): Op {
    const op = this.#compact({ index: this.#ops.length, time: toNanoseconds(ms), ...entry });
    this.#ops.push(op);
    if (op.type === 'invoke') this.#invoked++;
    if (op.type === 'ok') this.#ok++;
    return op;
  }

  #compact(op: Op): Op {
    const { type, node, value } = op;
    if (type !== 'ok' || node === undefined || !isLong(value)) return op;
    return new LongRead(op, node, this.#reads.store(node, value));
  }

  get history(): OperationHistory {
    return this.#ops;
  }

  /** The number of client operations invoked so far. */
  get invoked(): number {
    return this.#invoked;
  }

  /** The number of client operations that succeeded. */
  get ok(): number {
    return this.#ok;
  }
}

function isLong(value: BigJson): value is readonly BigJson[] {
  return Array.isArray(value) && value.length >= LONG_READ_MIN;
}

/**
 * A completed read whose long result list is rebuilt on every access. The list isn't an own property, so object spread
 * and JSON serialization omit it. Use `opToJson` to include the list.
 */
class LongRead implements Op {
  readonly index: number;
  readonly time: number;
  readonly process: Op['process'];
  readonly type = 'ok';
  readonly f: string;
  readonly node: string;
  declare readonly final?: true;
  readonly #value: () => BigJson;

  constructor({ index, time, process, f, final }: Op, node: string, value: () => BigJson) {
    this.index = index;
    this.time = time;
    this.process = process;
    this.f = f;
    this.node = node;
    if (final === true) this.final = true;
    this.#value = value;
  }

  get value(): BigJson {
    return this.#value();
  }
}

const UINT32_MAX = 0xffff_ffff;

/**
 * Stores read results compactly, because thousands of reads with thousands of values each wouldn't otherwise fit in
 * memory. A node usually appends to its set, so its earlier reads are prefixes of its later ones and can share a list.
 */
class ReadStore {
  /** The list of values that each node most recently returned. Reads that are prefixes of it share its memory. */
  readonly #latest = new Map<string, BigJson[]>();

  /** Stores a value and returns a function that produces a fresh copy of it. */
  store(node: string, value: readonly BigJson[]): () => BigJson {
    const latest = this.#latest.get(node);
    if (latest !== undefined && isPrefixEitherWay(latest, value)) {
      for (let i = latest.length; i < value.length; i++) latest.push(value[i] ?? null);
      return prefixReader(latest, value.length);
    }
    const fresh = [...value];
    this.#latest.set(node, fresh);
    // This read can't share the node's previous list. If possible, pack it as 32-bit integers to halve its size.
    const canPack = latest !== undefined && value.every(isUint32);
    return canPack ? packedReader(Uint32Array.from(value)) : prefixReader(fresh, value.length);
  }
}

// Each reader is created in its own function. Closures from one scope share their captured variables, so a packed
// reader created inside `store` would keep the unpacked list alive.

function prefixReader(list: readonly BigJson[], length: number): () => BigJson {
  return () => list.slice(0, length);
}

function packedReader(numbers: Uint32Array): () => BigJson {
  return () => [...numbers];
}

/** Whether one of the lists is a prefix of the other. */
function isPrefixEitherWay(latest: readonly BigJson[], value: readonly BigJson[]): boolean {
  const common = Math.min(latest.length, value.length);
  for (let i = 0; i < common; i++) {
    if (latest[i] !== value[i]) return false;
  }
  return true;
}

function isUint32(value: BigJson): value is number {
  return Number.isInteger(value) && Number(value) >= 0 && Number(value) <= UINT32_MAX;
}
