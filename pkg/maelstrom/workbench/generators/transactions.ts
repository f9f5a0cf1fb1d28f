/**
 * Generates transactions of reads and unique writes over a changing set of keys. Source: Elle's
 * `list-append/gen` and `rw-register/gen`.
 */
import type { BigJson } from '../../json.ts';
import type { Random } from '../../../core/random.ts';
import type { Invocation } from './generator.ts';

interface TransactionOptions {
  /** The number of keys that are active at any one time. */
  readonly keyCount: number;
  readonly maxTxnLength: number;
  /** A key is replaced with a new one after this many writes. */
  readonly maxWritesPerKey: number;
  /** The name of the write operation. */
  readonly write: 'append' | 'w';
}

/** Each active key is this many times as likely to be chosen as the previous key in the list. */
const KEY_BASE = 2;
/** Only this many keys at the end of the active list can be chosen, so that powers of `KEY_BASE` don't overflow. */
const POSITIONS_MAX = 1000;

/** One step of a transaction. It writes `value`, or reads the key if `value` is undefined. */
interface TransactionStep {
  readonly key: number;
  readonly value: number | undefined;
}

/** Tracks the active keys and how many times each one has been written. */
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

  /** An exclusive upper bound on the keys used so far. */
  get end(): number {
    return this.#nextKey;
  }

  draw(): number {
    return this.#active[this.#drawPosition()] ?? 0;
  }

  /**
   * Picks a read or a write with equal probability. Writes to a key use the values 1, 2, 3, and so on. If the key has
   * reached its write limit, we replace the key and pick the whole step again. This makes reads slightly more common
   * than writes, which matches published runs.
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

  /** Picks position i with probability 2^i / (2^n - 1), which gives keys an exponential distribution. */
  #drawPosition(): number {
    const n = Math.min(this.#active.length, POSITIONS_MAX);
    const drawn = this.#random.float() * (KEY_BASE ** n - 1) + 1;
    const position = Math.min(n - 1, Math.floor(Math.log(drawn) / Math.log(KEY_BASE)));
    return this.#active.length - n + position;
  }
}

/** Returns a function that generates random transactions with 1 to `maxTxnLength` steps. */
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
