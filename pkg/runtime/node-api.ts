/**
 * The API of a node, built from its services alone. Code that was shipped from another node sees it as
 * `distribution`, with a property for each group of the node on which it runs.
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
    /** SHA-256 of the canonical form of anything, as hexadecimal digits. */
    getID(value: unknown): string;
    /** The id of exactly `{ip, port}`. */
    getNID(node: NodeInfo): string;
    /** The short id: the first five digits of the id. */
    getSID(node: NodeInfo): string;
  };
  serialize(value: unknown): string;
  /** Compiles any code in the text, so pass only trusted text. */
  deserialize(text: string): unknown;
  readonly wire: {
    /** A function that can be sent anywhere, and runs `fn` on this node wherever it is called. */
    createRPC(fn: (...args: never[]) => unknown): Callable;
  };
}

/** @param services Called lazily, as the node's identity may not be known yet. */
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
