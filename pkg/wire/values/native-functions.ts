/**
 * Maps JavaScript and Node.js built-in functions to names, such as `Math.max` and `node:fs.readFileSync`. They're sent
 * by name because their source, if they have any, wouldn't work in another process.
 *
 * The tables are built lazily to keep startup fast. Indexing the globals takes 2 ms. Indexing all modules takes 17 ms,
 * and happens when the first function is packed. Unpacking a name loads only the module that it refers to.
 */
import { isCallable, type Callable } from './callable.ts';

/** Looks up a Node.js built-in module by name. Returns undefined if there's no such module. */
export type ModulePort = (name: string) => object | undefined;

const GLOBALS = [
  ['parseInt', 'parseFloat', 'isNaN', 'isFinite', 'eval', 'escape', 'unescape'],
  ['encodeURI', 'encodeURIComponent', 'decodeURI', 'decodeURIComponent'],
  ['Object', 'Function', 'Array', 'Number', 'Boolean', 'String', 'Symbol', 'BigInt', 'Date'],
  ['RegExp', 'Map', 'Set', 'WeakMap', 'WeakSet', 'WeakRef', 'Promise', 'Proxy', 'Reflect'],
  ['Math', 'JSON', 'Intl', 'Atomics', 'ArrayBuffer', 'SharedArrayBuffer', 'DataView'],
  ['Uint8Array', 'Uint8ClampedArray', 'Int8Array', 'Uint16Array', 'Int16Array', 'Uint32Array'],
  ['Int32Array', 'Float32Array', 'Float64Array', 'BigUint64Array', 'BigInt64Array'],
  ['Error', 'TypeError', 'RangeError', 'SyntaxError', 'ReferenceError', 'EvalError', 'URIError'],
  [
    'AggregateError',
    'console',
    'process',
    'Buffer',
    'URL',
    'URLSearchParams',
    'TextEncoder',
    'TextDecoder',
  ],
  ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'clearImmediate'],
  ['queueMicrotask', 'structuredClone', 'fetch', 'atob', 'btoa', 'AbortController', 'AbortSignal'],
].flat();

const MODULES = [
  ['assert', 'async_hooks', 'buffer', 'child_process', 'crypto', 'dgram', 'dns', 'dns/promises'],
  ['events', 'fs', 'fs/promises', 'http', 'http2', 'https', 'net', 'os', 'path', 'perf_hooks'],
  ['querystring', 'readline', 'stream', 'stream/promises', 'string_decoder', 'timers'],
  ['timers/promises', 'tls', 'url', 'util', 'v8', 'vm', 'worker_threads', 'zlib'],
  // Test runners replace the global `console`, so we also index the module to find the original functions.
  ['console'],
].flat();

const MODULE_PREFIX = 'node:';

/** How deep to search below each global. For example, `Array.prototype.map` is two levels below `Array`. */
const DEPTH_MAX = 2;

/** A two-way index of the functions in the globals or in one module. */
interface FunctionTable {
  readonly byName: Map<string, Callable>;
  readonly nameByFunction: Map<unknown, string>;
}

let cachedGlobalTable: FunctionTable | undefined;
const cachedModuleTables = new WeakMap<ModulePort, Map<string, FunctionTable>>();

/** Returns the name of a native function, or undefined for any other function. */
export function nameOfNative(fn: Callable, modules: ModulePort | undefined): string | undefined {
  const name = globalTable().nameByFunction.get(fn);
  if (name !== undefined || modules === undefined) return name;
  for (const module of MODULES) {
    const found = moduleTable(module, modules).nameByFunction.get(fn);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns the native function with this name. The name is only looked up in the tables, never evaluated. */
export function findNative(name: string, modules: ModulePort | undefined): Callable | undefined {
  if (!name.startsWith(MODULE_PREFIX)) return globalTable().byName.get(name);
  const module = name.slice(MODULE_PREFIX.length).split('.', 1)[0] ?? '';
  if (modules === undefined || !MODULES.includes(module)) return undefined;
  return moduleTable(module, modules).byName.get(name);
}

function globalTable(): FunctionTable {
  if (cachedGlobalTable !== undefined) return cachedGlobalTable;
  cachedGlobalTable = emptyTable();
  for (const name of GLOBALS)
    addToTable(cachedGlobalTable, name, Reflect.get(globalThis, name), DEPTH_MAX);
  return cachedGlobalTable;
}

function moduleTable(name: string, modules: ModulePort): FunctionTable {
  const tables = cachedModuleTables.get(modules) ?? new Map<string, FunctionTable>();
  cachedModuleTables.set(modules, tables);
  const known = tables.get(name);
  if (known !== undefined) return known;
  const table = emptyTable();
  tables.set(name, table);
  addToTable(table, `${MODULE_PREFIX}${name}`, modules(name), DEPTH_MAX);
  return table;
}

/**
 * Adds `value` if it's a function, then recurses into its properties. Skips getters and Node.js internals, because
 * properties such as `process._events` hold the program's own functions.
 */
function addToTable(table: FunctionTable, name: string, value: unknown, depth: number): void {
  if (isCallable(value)) {
    table.byName.set(name, value);
    if (!table.nameByFunction.has(value)) table.nameByFunction.set(value, name);
  } else if (typeof value !== 'object' || value === null) {
    return;
  }
  if (depth === 0) return;
  for (const [key, { value: inner }] of Object.entries(Object.getOwnPropertyDescriptors(value))) {
    if (!key.startsWith('_')) addToTable(table, `${name}.${key}`, inner, depth - 1);
  }
}

function emptyTable(): FunctionTable {
  return { byName: new Map(), nameByFunction: new Map() };
}
