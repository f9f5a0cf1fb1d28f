/**
 * Clients of the services that the runner offers: the stores `lin-kv`, `seq-kv` and `lww-kv`, and the
 * timestamp oracle `lin-tso`. Each operation returns a promise, like `Node.rpc`, or takes a callback, like `Node.call`.
 * Source: Maelstrom, `doc/services.md`.
 */
import type { BigJson } from '../json.ts';
import { ERROR_KINDS } from '../errors.ts';
import type { Body } from '../message.ts';
import type { Answer, CallLimits, Node } from './node.ts';
import { RpcError } from './rpc-error.ts';

type StoreName = 'lin-kv' | 'seq-kv' | 'lww-kv';
type Done = (answer: Answer) => void;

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

  /** Reads a key, or fails with error 20 (`isMissing`). A callback finds the value in `body.value`. */
  read(key: BigJson): Promise<BigJson>;
  read(key: BigJson, done: Done): void;
  read(key: BigJson, done?: Done): Promise<BigJson> | void {
    return this.#call({ type: 'read', key }, done)?.then(({ value }) => value ?? null);
  }

  write(key: BigJson, value: BigJson): Promise<Body>;
  write(key: BigJson, value: BigJson, done: Done): void;
  write(key: BigJson, value: BigJson, done?: Done): Promise<Body> | void {
    return this.#call({ type: 'write', key, value }, done);
  }

  /**
   * Changes a key from one value to another, or fails with error 22 (`isOutdated`).
   * @param from The expected value; `undefined` also creates a key that was never written.
   */
  cas(key: BigJson, from: BigJson | undefined, to: BigJson): Promise<Body>;
  cas(key: BigJson, from: BigJson | undefined, to: BigJson, done: Done): void;
  cas(key: BigJson, from: BigJson | undefined, to: BigJson, done?: Done): Promise<Body> | void {
    const created = from === undefined ? { from: null, create_if_not_exists: true } : { from };
    return this.#call({ type: 'cas', key, to, ...created }, done);
  }

  #call(body: Body, done: Done | undefined): Promise<Body> | undefined {
    if (done === undefined) return this.#node.rpc(this.#store, body, this.#limits);
    this.#node.call(this.#store, body, done, this.#limits);
    return undefined;
  }
}

/** Requests a number from `lin-tso` that is greater than all earlier ones. */
export function nextTimestamp(node: Node): Promise<number>;
export function nextTimestamp(node: Node, done: Done): void;
export function nextTimestamp(node: Node, done?: Done): Promise<number> | void {
  if (done !== undefined) return node.call('lin-tso', { type: 'ts' }, done);
  return node.rpc('lin-tso', { type: 'ts' }).then(({ ts }) => Number(ts));
}

/** Whether an `Answer` or a caught error says that the key was never written. */
export function isMissing(result: unknown): boolean {
  return codeOf(result) === ERROR_KINDS['key-does-not-exist'].code;
}

/** Whether an `Answer` or a caught error says that `cas` found another value. */
export function isOutdated(result: unknown): boolean {
  return codeOf(result) === ERROR_KINDS['precondition-failed'].code;
}

function codeOf(result: unknown): unknown {
  return result instanceof RpcError ? result.number : Object(result).code;
}
