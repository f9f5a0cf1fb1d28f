/**
 * Remote procedure calls: functions that run on this node but can be called from any node. A stub is serialized as a
 * reference (the node that created it and a number) rather than as source code. Every stub gets a new number, because
 * two closures can have the same source. The number includes the process's epoch, so a stub that outlives its process
 * can't run a function in the next process at that address.
 */
import { LabError } from '../../core/errors.ts';
import type { Json } from '../../core/json.ts';
import { asInteger, asRecord } from '../../wire/schema.ts';
import type { CallTarget } from '../message.ts';
import { asNodeInfo, contactInfoOf, type KeyOf, type NodeInfo } from '../node-info.ts';
import type { ApiAdapter, Method, Methods, Reply } from './method.ts';
import type { Callable } from '../../wire/values/callable.ts';
import { callUserFunction } from './user-functions.ts';

/**
 * The internal method that runs a function by number. Nodes also use this method to report that they've booted, so
 * user code isn't allowed to replace it. `rpc` is the same service under a public name.
 */
export const INTERNAL_RPC: CallTarget = { service: 'rpc of the node', method: 'call' };

/** The number of function IDs reserved for each epoch. Multiplying this by any epoch still gives a safe integer. */
const NUMBERS_PER_EPOCH = 2 ** 20;

interface RpcOptions {
  readonly self: NodeInfo;
  readonly epoch: number;
  readonly keyOf: KeyOf;
  readonly callbacks?: boolean | undefined;
  /** Calls `rpc.call` on the node that created a stub. */
  readonly send: (node: NodeInfo, args: readonly unknown[], reply: Reply) => void;
  readonly toApi: ApiAdapter;
  /** Serializes arguments immediately, for a later `send`. */
  readonly snapshot: (args: readonly unknown[]) => readonly unknown[];
}

interface RpcEntry {
  readonly fn: Callable;
  readonly stub: Callable;
}

export class Rpc {
  readonly #options: RpcOptions;
  readonly #entries = new Map<number, RpcEntry>();
  readonly #references = new WeakMap<Callable, () => Json>();
  readonly #base: number;
  #lastNumber: number;

  constructor(options: RpcOptions) {
    this.#options = options;
    this.#base = (options.epoch + 1) * NUMBERS_PER_EPOCH;
    this.#lastNumber = this.#base;
  }

  /** Creates the `rpc` service. */
  service(): Methods {
    return {
      call: ([given, args], reply) => {
        const { fn } = this.#require(asInteger(given, 'rpc'));
        const { callbacks } = this.#options;
        callUserFunction(fn, undefined, {
          args: Array.isArray(args) ? args : [],
          reply,
          callbacks,
        });
      },
    };
  }

  /**
   * Returns a stub that runs `fn` on this node, no matter where the stub is called. Once the stub has been called or
   * serialized, it's retained for the life of the node. Until then, it can be garbage collected.
   */
  create(fn: Callable): Callable {
    const { self } = this.#options;
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    const stub = this.#createStub(self, number, () => this.#entries.set(number, { fn, stub }));
    return stub;
  }

  /** Makes a function callable through `rpc.call` until it's unregistered, and returns its number. */
  register(fn: Callable): number {
    this.#lastNumber += 1;
    this.#entries.set(this.#lastNumber, { fn, stub: fn });
    return this.#lastNumber;
  }

  unregister(number: number): void {
    this.#entries.delete(number);
  }

  /** Returns a stub's serialized reference, or undefined if `fn` isn't a stub. */
  referenceOf(fn: Callable): Json | undefined {
    return this.#references.get(fn)?.();
  }

  /**
   * Returns the stub for a reference.
   * @throws {LabError} `ERR_BAD_SHAPE`, `ERR_NO_RPC`.
   */
  resolve(reference: Json): Callable {
    const { node, rpc } = asRecord(reference, 'reference');
    const owner = asNodeInfo(node, 'reference.node');
    const number = asInteger(rpc, 'reference.rpc');
    const { self, keyOf } = this.#options;
    return keyOf(owner) === keyOf(self)
      ? this.#require(number).stub
      : this.#createStub(owner, number);
  }

  /** @param onUse Called whenever the stub is called or serialized, so that its function can be registered lazily. */
  #createStub(node: NodeInfo, rpc: number, onUse: () => void = () => undefined): Callable {
    const { send, toApi, snapshot } = this.#options;
    const relay: Method = (args, reply) => send(node, args, reply);
    const copyArguments = (args: unknown): readonly unknown[] => {
      onUse();
      return snapshot([rpc, args]);
    };
    const stub = toApi(Object.assign(relay, { copyArguments }));
    this.#references.set(stub, () => {
      onUse();
      return { node: contactInfoOf(node), rpc };
    });
    return stub;
  }

  #require(number: number): RpcEntry {
    const entry = this.#entries.get(number);
    if (entry !== undefined) return entry;
    throw new LabError(
      'ERR_NO_RPC',
      `This node has no RPC function number ${number % NUMBERS_PER_EPOCH}. The function may have belonged to an earlier process at this address.`,
    );
  }
}
