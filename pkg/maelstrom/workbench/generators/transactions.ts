/**
 * Generates transactions of reads and unique writes over a changing set of keys. Source: Elle's
 * `list-append/gen` and `rw-register/gen`.
 */
import type { BigJson } from '../../json.ts';
import type { Random } from '../../../core/random.ts';
import type { Invocation } from '../workloads/workload.ts';

interface TransactionOptions {
  /** The number of keys in use at a time. */
  readonly keyCount: number;
  readonly maxTxnLength: number;
  /** After this many writes a key is replaced by a new one. */
  readonly maxWritesPerKey: number;
  /** The name of the write operation. */
  readonly write: 'append' | 'w';
}

/** In the list of active keys, each position is chosen this many times as often as the one before it. */
const KEY_BASE = 2;
/** Only this many positions at the end of the list are drawn, as larger powers of `KEY_BASE` soon overflow. */
const POSITIONS_MAX = 1000;

/** One step: a write of `value`, or a read if it is undefined. */
interface TransactionStep {
  readonly key: number;
  readonly value: number | undefined;
}

/** The active keys, and how often each has been written. */
export class ActiveKeys {
  readonly #active: number[];
  readonly #writes = new Map<number, number>();
  readonly #random: Random;
  readonly #maxWrites: number;
  #nextKey: number;

  constructor(keyCount: number, maxWrites: number, random: Random) {
    this.#active = Array.from({ length: keyCount }, (_, i) => i);
    this.#nextKey = keyCount;
    this.#maxWrites = maxWrites;
    this.#random = random;
  }

  /** All keys used so far are below this number. */
  get end(): number {
    return this.#nextKey;
  }

  draw(): number {
    return this.#active[this.#drawPosition()] ?? 0;
  }

  /**
   * Draws a read, or a write of the key's next value, counted from 1. Both are equally likely, but a write to an
   * exhausted key replaces the key and repeats the draw. So reads are slightly more frequent, as in published runs.
   */
  drawStep(): TransactionStep {
    for (;;) {
      const reads = this.#random.chance(0.5);
      const position = this.#drawPosition();
      const key = this.#active[position] ?? 0;
      if (reads) return { key, value: undefined };
      const value = (this.#writes.get(key) ?? 0) + 1;
      if (value <= this.#maxWrites) {
        this.#writes.set(key, value);
        return { key, value };
      }
      this.#active[position] = this.#nextKey++;
      this.#writes.delete(key);
    }
  }

  /** Draws position i with probability 2^i / (2^n - 1): the exponential distribution of keys. */
  #drawPosition(): number {
    const n = Math.min(this.#active.length, POSITIONS_MAX);
    const drawn = this.#random.float() * (KEY_BASE ** n - 1) + 1;
    const position = Math.min(n - 1, Math.floor(Math.log(drawn) / Math.log(KEY_BASE)));
    return this.#active.length - n + position;
  }
}

/** Returns a function that draws transactions of 1 to `maxTxnLength` steps. */
export function transactionSource(options: TransactionOptions, random: Random): () => Invocation {
  const keys = new ActiveKeys(options.keyCount, options.maxWritesPerKey, random);
  const microOperation = (): BigJson => {
    const { key, value } = keys.drawStep();
    return value === undefined ? ['r', key, null] : [options.write, key, value];
  };
  return () => {
    const length = 1 + random.integer(options.maxTxnLength);
    return { f: 'txn', value: Array.from({ length }, microOperation) };
  };
}
