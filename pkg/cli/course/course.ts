/**
 * The entry point for programs and tests from Brown's CS1380 course (docs/guides/services.md). Requiring it creates a
 * node from `global.nodeConfig`. It's loaded by `cmd/distribution.cjs`.
 */
import { inspect } from 'node:util';
import type { Server } from '../../services/api.ts';
import { RestartableNode } from './restartable-node.ts';
import { createCourseUtil } from './util.ts';

type StartCallback = (serverOrError: unknown) => void;

/**
 * Matches the source of a function whose first parameter is `server`. The course's 2026 tests expect `start` to pass
 * an error or null to its callback, but some 2025 tests expect the server. Both call `distribution()`, so the name of
 * the callback's parameter is the only way to tell them apart.
 */
const TAKES_SERVER = /^(?:[^(=]*\(\s*|async\s+)?server\b/;

/**
 * Creates the global `distribution` object. Calling the object with a configuration returns the same object.
 * @param startsItself Whether the node starts listening without a call to `node.start`.
 */
export function bootGlobal(startsItself: boolean): object {
  const node = new RestartableNode(Reflect.get(globalThis, 'nodeConfig') ?? {});
  /**
   * Whether the program called `distribution()`, as programs for the 2026 course do. If so, the program's `start`
   * callback expects an error or null. Older programs expect a server.
   */
  let wasCalled = false;

  const startSoon = (): void => {
    // Defer the start so that the program still has a chance to pass a configuration.
    if (startsItself) queueMicrotask(() => void node.listen());
  };
  const configure = (config?: unknown): object => {
    wasCalled = true;
    if (config !== undefined) {
      node.configure(config);
      Reflect.set(globalThis, 'nodeConfig', node.config);
      startSoon();
    }
    return distribution;
  };
  const start = (callback?: StartCallback): Promise<Server> => {
    const listening = node.listen();
    if (callback === undefined) return listening;
    const onError = wasCalled && !TAKES_SERVER.test(String(callback)) ? callback : undefined;
    // oxlint-disable-next-line promise/no-callback-in-promise -- the course's API has callbacks
    void listening.then((server) => callback(onError === undefined ? server : null), onError);
    return listening;
  };
  const distribution = overlay(configure, () => node.current, {
    node: {
      get config() {
        return node.config;
      },
      get server() {
        return node.server;
      },
      get ended() {
        return node.current.node.ended;
      },
      start,
    },
    get local() {
      return node.local;
    },
    util: createCourseUtil(node),
  });

  Reflect.set(globalThis, 'distribution', distribution);
  if (Reflect.get(globalThis, 'nodeConfig') === undefined) {
    Reflect.set(globalThis, 'nodeConfig', node.config);
  }
  startSoon();
  return distribution;
}

/** Wraps `call` in a proxy that looks up properties in `own`, then in `base()`, whose properties can change. */
function overlay(call: () => object, base: () => object, own: object): object {
  const holderOf = (key: string | symbol): object => (Object.hasOwn(own, key) ? own : base());
  // `console.log` inspects the proxy's target, so without a custom inspector it would show only a function.
  Object.assign(call, { [inspect.custom]: base });
  return new Proxy(call, {
    get: (_, key): unknown => Reflect.get(holderOf(key), key),
    set: (_, key, value) => Reflect.set(holderOf(key), key, value),
    has: (_, key) => Reflect.has(holderOf(key), key),
    deleteProperty: (_, key) => Reflect.deleteProperty(holderOf(key), key),
    getOwnPropertyDescriptor: (_, key) => Reflect.getOwnPropertyDescriptor(holderOf(key), key),
    ownKeys: () => Reflect.ownKeys(base()),
  });
}
