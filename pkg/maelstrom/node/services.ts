/**
 * Clients of the services that the runner offers: the stores `lin-kv`, `seq-kv` and `lww-kv`, and the
 * timestamp oracle `lin-tso`. Each call ends with one call of `done`. Source: Maelstrom, `doc/services.md`.
 */
import type { BigJson } from '../json.ts';
import { ERROR_KINDS } from '../errors.ts';
import type { Body } from '../message.ts';
import type { Answer, CallLimits } from './pending-requests.ts';
import type { Node } from './node.ts';

type StoreName = 'lin-kv' | 'seq-kv' | 'lww-kv';

/**
 * The client for the linearizable, the sequential and the eventually consistent store, which have the same
 * interface.
 */
export class KeyValue {
  readonly #node: Node;
  readonly #store: StoreName;
  readonly #limits: CallLimits;

  constructor(node: Node, store: StoreName, limits: CallLimits = {}) {
    this.#node = node;
    this.#store = store;
    this.#limits = limits;
  }

  /**
   * Reads a key. The value is `body.value`. For a key that was never written the answer is error 20
   * (`isMissing`).
   */
  read(key: string, done: (answer: Answer) => void): void {
    this.#call({ type: 'read', key }, done);
  }

  write(key: string, value: BigJson, done: (answer: Answer) => void): void {
    this.#call({ type: 'write', key, value }, done);
  }

  /**
   * Changes a key from one value to another, or fails with error 22 (`isOutdated`).
   * @param from The expected value; `undefined` also creates a key that was never written.
   */
  cas(key: string, from: BigJson | undefined, to: BigJson, done: (answer: Answer) => void): void {
    const created = from === undefined ? { from: null, create_if_not_exists: true } : { from };
    this.#call({ type: 'cas', key, to, ...created }, done);
  }

  #call(body: Body, done: (answer: Answer) => void): void {
    this.#node.call(this.#store, body, done, this.#limits);
  }
}

/** Requests a number from `lin-tso` that is greater than all earlier ones. */
export function nextTimestamp(node: Node, done: (answer: Answer) => void): void {
  node.call('lin-tso', { type: 'ts' }, done);
}

/** Whether the call failed because the key was never written. */
export function isMissing(answer: Answer): boolean {
  return !answer.ok && answer.code === ERROR_KINDS['key-does-not-exist'].code;
}

/** Whether a `cas` failed because the key had another value. */
export function isOutdated(answer: Answer): boolean {
  return !answer.ok && answer.code === ERROR_KINDS['precondition-failed'].code;
}
