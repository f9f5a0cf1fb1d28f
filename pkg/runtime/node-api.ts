/**
 * A node's API, built entirely on its services. Code shipped from another node accesses the API as `distribution`,
 * which has a property for each of this node's groups.
 */
import { type NodeInfo, nidOf, sidOf } from '../services/node-info.ts';
import type { NodeServices } from '../services/node-services.ts';
import type { Callable } from '../wire/values/callable.ts';
import type { ValueOptions } from '../wire/values/options.ts';
import { deserialize, serialize } from '../wire/values/serialize.ts';
import { codePort } from './compile.ts';
import { digest } from './digest.ts';
import { asRpcFunction } from './public-types.ts';

export interface Util {
  readonly id: {
    /**
     * Returns the SHA-256 hash of a value's canonical form, in hexadecimal. Rejects functions, values nested more than
     * 250 levels deep, and values with more than a million parts. The hash doesn't depend on the order of keys, `Map`
     * entries, or `Set` items.
     */
    getID(value: unknown): string;
    /** Returns the node's ID, which depends only on `{ip, port}`. */
    getNID(node: NodeInfo): string;
    /** Returns the node's short ID, which is the first five digits of its ID. */
    getSID(node: NodeInfo): string;
  };
  /**
   * Converts a value to JSON in which a `$` key tags the values that JSON can't represent. The arguments and results of
   * calls are copied by the same rules:
   *
   * - Primitives are preserved, including `NaN`, `Infinity`, and `-0`. So are shared and circular references.
   * - `Date`, `RegExp`, `Map`, and `Set` keep invalid dates, `lastIndex`, and entry order.
   * - `ArrayBuffer`, `DataView`, typed arrays, and `Buffer` keep their class, and get their own copy of the bytes.
   * - Errors keep their message, stack, cause, and own properties. A custom error becomes an `Error` with the same
   *   name. If a remote method fails, any part of its error that can't be serialized becomes a string.
   * - A subclass of a built-in becomes the built-in class. Other instances become plain objects without methods.
   * - Functions and classes are compiled from their source, and arrow functions lose their names. A Node.js function
   *   such as `console.log` becomes the receiver's function with the same name.
   *
   * Symbols, boxed primitives, promises, iterators, generators, weak collections, `SharedArrayBuffer`, `URL`, bound
   * functions, and functions from native add-ons fail with `ERR_UNENCODABLE`, and the error gives their path.
   */
  serialize(value: unknown): string;
  /**
   * Compiles any code in the input, so only pass trusted strings. JSON without a `$` key deserializes to itself, and
   * malformed input fails with `ERR_BAD_VALUE`.
   */
  deserialize(text: string): unknown;
  readonly wire: {
    /**
     * Returns a stub that can be sent to any node. Calling the stub runs `fn` on this node. Once this process has
     * exited, calls to the stub fail, even if a new process has the same address.
     */
    createRPC(fn: (...args: never[]) => unknown): Callable;
  };
}

/** @param services Called lazily, because the node's identity may not be known yet. */
export function createDistributionApi(services: () => NodeServices): object {
  const own = {
    get local() {
      return services().local;
    },
    get templates() {
      return services().templates;
    },
    get node() {
      return { config: services().ports.self };
    },
    util: createUtil(services),
  };
  const find = (key: string | symbol): unknown => {
    if (Object.hasOwn(own, key)) return Reflect.get(own, key);
    return typeof key === 'string' ? services().of(key) : undefined;
  };
  return new Proxy(own, {
    get: (_, key) => find(key),
    has: (_, key) => find(key) !== undefined,
  });
}

export function createUtil(services: () => NodeServices): Util {
  const values = (): ValueOptions => ({
    functions: {
      referenceOf: (fn) => services().rpc.referenceOf(fn),
      resolve: (reference) => services().rpc.resolve(reference),
      ...codePort(createDistributionApi(services)),
    },
  });
  return {
    id: {
      getID: digest,
      getNID: (node) => nidOf(node, digest),
      getSID: (node) => sidOf(node, digest),
    },
    serialize: (value) => serialize(value, values()),
    deserialize: (text) => deserialize(text, values()),
    wire: { createRPC: (fn) => services().rpc.create(asRpcFunction(fn)) },
  };
}
