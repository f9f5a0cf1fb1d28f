/**
 * The Node.js globals and modules available to a program in virtual time. Each one either works as it does in a real
 * process or throws an explanatory error, so a program never fails just because something is undefined.
 */
import { Console } from 'node:console';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import promisedTimers from 'node:timers/promises';
import { propertiesOf } from '../../core/json.ts';
import * as library from '../../maelstrom/index.ts';
import type { ProcessEnvironment } from '../../maelstrom/virtual-nodes.ts';

export const NODE_LIBRARY = 'murmuration/maelstrom';
/** The date at the start of every run. It has to be realistic, because programs build IDs from the date. */
export const START_DATE_MS = Date.UTC(2026, 0, 1);

/** Modules and globals that don't perform I/O. */
const PURE_MODULES = /^(?:assert(?:\/strict)?|events|path|util)$/;
const PURE_GLOBALS = { Buffer, TextDecoder, TextEncoder, URL, URLSearchParams, atob, btoa };
/** The promise-returning functions in the pure modules. Virtual time can't wait for their promises. */
const ASYNC_FUNCTIONS = /^(?:once|on|promisify|callbackify|rejects|doesNotReject)$/;
const USE_LIBRARY = `Use the functions in '${NODE_LIBRARY}' instead`;
const USE_RANDOM = 'Use Math.random() instead';

interface GlobalsOptions extends ProcessEnvironment {
  readonly argv: readonly string[];
  readonly runNode: typeof library.runNode;
  readonly refuse: (what: string, advice: string) => never;
}

type Global = typeof globalThis;
type Callback = (...args: unknown[]) => void;

/** Installs the Node.js globals on the global object of the program's realm, and returns that object. */
export function installNodeGlobals(global: Global, options: GlobalsOptions): Global {
  const { argv, now, write, log, runNode, refuse } = options;
  /** Adds a stub to `known` for each property that only `real` has. Accessing a stub throws an explanatory error. */
  const partial = (prefix: string, known: object, real: object, advice = USE_LIBRARY): object => {
    const names = Object.getOwnPropertyNames(real);
    for (const inherited in real) names.push(inherited);
    for (const name of names) {
      const get = (): never => refuse(`${prefix}${name}`, advice);
      if (!(name in known)) Object.defineProperty(known, name, { get, set: get });
    }
    return known;
  };
  const [stdout, stderr] = [streamTo(write), streamTo(log)];
  const startedAt = now();
  const clock = { now: () => now() - startedAt, timeOrigin: START_DATE_MS + startedAt };
  const timers = timersOf(options);
  const sleep = (ms: number, value: unknown): Promise<unknown> =>
    new global.Promise((resolve) => void timers.setTimeout(resolve, ms, value));
  const modules: Readonly<Record<string, unknown>> = {
    [NODE_LIBRARY]: { ...library, runNode },
    process: partial('process.', { argv: [...argv], env: { ...process.env }, stderr }, process),
    'timers/promises': partial('timers/promises.', { setTimeout: sleep }, promisedTimers),
    timers,
  };
  const require = (id: string): unknown => {
    const name = id.replace(/^node:/, '');
    if (name in modules) return modules[name];
    if (!PURE_MODULES.test(name))
      refuse(`the module ${id}`, name === 'crypto' ? USE_RANDOM : USE_LIBRARY);
    return new Proxy(createRequire(import.meta.url)(id), {
      get: (module, key): unknown =>
        ASYNC_FUNCTIONS.test(String(key))
          ? () => refuse(`${name}.${String(key)}`, 'Use new Promise() instead')
          : module[key],
    });
  };
  Object.assign(global, PURE_GLOBALS, timers, {
    global,
    require,
    __filename: argv[1],
    __dirname: dirname(argv[1] ?? ''),
    process: modules['process'],
    console: new Console({ stdout, stderr, ignoreErrors: false, colorMode: false }),
    performance: partial('performance.', clock, performance),
    crypto: partial('crypto.', {}, crypto, USE_RANDOM),
    fetch: () => refuse('fetch', USE_LIBRARY),
    queueMicrotask: (task: Callback) => void global.Promise.resolve().then(task),
  });
  partial('', global, globalThis);
  return global;
}

/** Returns a minimal stream that has only the `write` method that `Console` needs. */
function streamTo(writeLine: (line: string) => void): NodeJS.WritableStream {
  const write = (text: unknown): void => String(text).trimEnd().split('\n').forEach(writeLine);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return { write } as NodeJS.WritableStream;
}

function timersOf({ after }: ProcessEnvironment) {
  /** Tracks timers by numeric ID, because programs can pass an ID instead of a timer object to `clearTimeout`. */
  const byId: object[] = [];
  const clear = (given: unknown): void => {
    const timer = propertiesOf(typeof given === 'object' ? given : byId[Number(given) - 1]);
    if (typeof timer['close'] === 'function') timer['close']();
  };
  const start = (delayMs: number, repeats: boolean, task: () => void): object => {
    let cancel: (() => void) | undefined;
    let id: number | undefined;
    const timer = {
      [Symbol.toPrimitive]: (): number => (id ??= byId.push(timer)),
      close: () => cancel?.(),
      hasRef: () => true,
      ref: () => timer,
      unref: () => timer,
      refresh() {
        cancel?.();
        cancel = after(delayMs, () => {
          if (repeats) timer.refresh();
          task();
        });
        return timer;
      },
    };
    return timer.refresh();
  };
  const delayed =
    (repeats: boolean) =>
    (callback: Callback, ms?: unknown, ...args: unknown[]) => {
      // Match Node.js, which truncates the delay to an integer and uses 1 ms if it's under 1 ms or overflows 32 bits.
      const delayMs = Number(ms) >= 1 && Number(ms) < 2 ** 31 ? Math.trunc(Number(ms)) : 1;
      return start(delayMs, repeats, () => callback(...args));
    };
  return {
    setTimeout: delayed(false),
    setInterval: delayed(true),
    setImmediate: (callback: Callback, ...args: unknown[]) =>
      start(0, false, () => callback(...args)),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
}
