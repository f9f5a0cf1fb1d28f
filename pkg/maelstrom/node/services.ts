/**
 * Clients for the runner's services: the `lin-kv`, `seq-kv`, and `lww-kv` stores, and the `lin-tso` timestamp oracle.
 * Each operation either returns a promise, like `Node.rpc`, or takes a callback, like `Node.call`.
 * Source: Maelstrom, `doc/services.md`.
 */
import { propertiesOf } from '../../core/json.ts';
import type { BigJson } from '../json.ts';
import { ERROR_KINDS } from '../errors.ts';
import type { Body } from '../message.ts';
import type { Answer, CallLimits, Node } from './node.ts';
import { RpcError } from './rpc-error.ts';

type StoreName = 'lin-kv' | 'seq-kv' | 'lww-kv';
type Done = (answer: Answer) => void;

/** A client for the linearizable, sequentially consistent, or eventually consistent store. They share one API. */
export class KeyValue {
  readonly #node: Node;
  readonly #store: StoreName;
  readonly #limits: CallLimits;

  constructor(node: Node, store: StoreName, limits: CallLimits = {}) {
    this.#node = node;
    this.#store = store;
    this.#limits = limits;
  }

  /** Reads a key. Fails with error 20 (`isMissing`) if it doesn't exist. A callback gets the value in `body.value`. */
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
   * Compares and sets a key. Fails with error 22 (`isOutdated`) if the current value isn't `from`.
   * @param from The expected value. Pass `undefined` to create the key if it doesn't exist.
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

/** Requests a timestamp from `lin-tso` that's greater than all previous timestamps. */
export function nextTimestamp(node: Node): Promise<number>;
export function nextTimestamp(node: Node, done: Done): void;
export function nextTimestamp(node: Node, done?: Done): Promise<number> | void {
  if (done !== undefined) return node.call('lin-tso', { type: 'ts' }, done);
  return node.rpc('lin-tso', { type: 'ts' }).then(({ ts }) => Number(ts));
}

/** Whether an `Answer` or a caught error indicates that the key doesn't exist. */
export function isMissing(result: unknown): boolean {
  return codeOf(result) === ERROR_KINDS['key-does-not-exist'].code;
}

/** Whether an `Answer` or a caught error indicates that `cas` found a different value. */
export function isOutdated(result: unknown): boolean {
  return codeOf(result) === ERROR_KINDS['precondition-failed'].code;
}

function codeOf(result: unknown): unknown {
  return result instanceof RpcError ? result.number : propertiesOf(result)['code'];
}
