/** Records the history of a run while it happens, and stores long reads compactly. */
import type { BigJson } from '../json.ts';
import { toNanoseconds } from './network/message-recorder.ts';
import type { OperationHistory, Op } from './history.ts';

/** An operation without its index and time. */
type HistoryEntry = Omit<Op, 'index' | 'time'>;

/** The length from which a list in a result is stored compactly. */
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

  /** The number of client operations that have begun. */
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
 * A completed read with a long list, which is rebuilt on every access. The list is not an own property, so copies by
 * `...` and JSON do not contain it; `opToJson` does.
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
 * Stores the lists that nodes return for reads in little memory. The set of a node usually grows at its end, so earlier
 * replies are prefixes of later ones, and one list can represent them all. Otherwise thousands of reads with thousands
 * of values would not fit into memory.
 */
class ReadStore {
  /** The longest reply of each node, as long as its replies are prefixes of each other. */
  readonly #latest = new Map<string, BigJson[]>();

  /** @returns a function that returns a fresh copy of the value. */
  store(node: string, value: readonly BigJson[]): () => BigJson {
    const latest = this.#latest.get(node);
    if (latest !== undefined && isPrefixEitherWay(latest, value)) {
      for (let i = latest.length; i < value.length; i++) latest.push(value[i] ?? null);
      return prefixReader(latest, value.length);
    }
    const fresh = [...value];
    this.#latest.set(node, fresh);
    // The list does not extend an earlier one, but an array of 32-bit numbers takes half the memory.
    const canPack = latest !== undefined && value.every(isUint32);
    return canPack ? packedReader(Uint32Array.from(value)) : prefixReader(fresh, value.length);
  }
}

// Closures that are created in the same function keep alive everything that any of them uses, so each of these two is
// created in a function of its own.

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
