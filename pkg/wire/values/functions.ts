/**
 * Packs and unpacks functions: as a reference that the caller resolves, by name if they are built into JavaScript
 * or Node, or as source. Names count as code, like source does: a name can be `child_process.execSync`.
 *
 * Source does not carry the closure, the properties, `super` or a bound `this`.
 */
import type { Json } from '../../core/json.ts';
import { LabError } from '../../core/errors.ts';
import type { Callable } from './callable.ts';
import { isPlain } from './plain-copier.ts';
import { makeMarker } from './plain.ts';
import { packText } from './primitives.ts';
import { badValueError, codeRefusedError, unencodableError, type ValuePath } from './value-path.ts';
import { findNative, nameOfNative, type ModulePort } from './native-functions.ts';

/** How this process compiles the functions that it receives, and describes those that it sends. */
export interface CodePort {
  /** Turns source into a function. */
  readonly compile: (source: string) => Callable;
  /**
   * Looks up Node's modules (`process.getBuiltinModule`), so that their functions are sent by name. If absent, only
   * the functions of global objects are.
   */
  readonly modules?: ModulePort;
  /** Treats functions whose mode cannot be detected as sloppy. Default: they are treated as strict. */
  readonly sloppy?: boolean;
}

/** How functions are packed and unpacked. Without `compile`, code is refused in both directions. */
export interface FunctionPort extends Partial<CodePort> {
  /**
   * The reference by which other nodes know the function (an RPC stub); undefined if it is sent as code. A
   * reference must be plain data (`isPlain`), so it has no key `$`.
   */
  referenceOf(fn: Callable): Json | undefined;
  /** The function for a reference. The reference is untrusted, and may be any plain data. */
  resolve(reference: Json): Callable;
}

/** Precedes the source of a function that is not in strict mode, as far as that can be detected. */
export const SLOPPY_PREFIX = '/*sloppy*/';

const NATIVE_CODE = /\{\s*\[native code\]\s*\}\s*$/;

/**
 * @throws {LabError} `ERR_CODE_REFUSED` where the port does not allow it, `ERR_UNENCODABLE` for
 *   native functions without a known name.
 */
export function packFunction(fn: Callable, port: FunctionPort | undefined, path: ValuePath): Json {
  if (port === undefined) {
    throw codeRefusedError(
      path,
      'a function cannot travel here; the option "functions" would allow it',
    );
  }
  const reference = port.referenceOf(fn);
  if (reference !== undefined) {
    if (!isPlain(reference))
      throw unencodableError(path, 'the reference of a function is not plain');
    return makeMarker('stub', reference);
  }
  if (port.compile === undefined) {
    throw codeRefusedError(
      path,
      'code cannot travel here, only functions with a reference (createRPC); "functions.compile" would allow it',
    );
  }
  const name = nameOfNative(fn, port.modules);
  if (name !== undefined) return makeMarker('native', name);
  const source = Function.prototype.toString.call(fn);
  if (NATIVE_CODE.test(source)) {
    throw unencodableError(path, `the function "${fn.name}" is bound or native and has no source`);
  }
  return makeMarker('function', packText(isSloppy(fn, port) ? SLOPPY_PREFIX + source : source));
}

/**
 * Among functions declared with `function`, only sloppy ones have a readable `caller`. Arrow functions and methods
 * never have one, so their mode cannot be detected.
 */
function isSloppy(fn: Callable, { sloppy = false }: FunctionPort): boolean {
  return hasCaller(fn) || (sloppy && !Object.hasOwn(fn, 'prototype'));
}

function hasCaller(fn: Callable): boolean {
  try {
    Reflect.get(fn, 'caller');
    return true;
  } catch {
    return false;
  }
}

/** Resolves an untrusted reference to a function. */
export function unpackStub(
  reference: unknown,
  port: FunctionPort | undefined,
  path: ValuePath,
): Callable {
  if (port === undefined) {
    throw codeRefusedError(path, 'a function came; the option "functions" would allow it');
  }
  if (!isPlain(reference)) throw badValueError(path, 'the reference of a function is not plain');
  return tryCreateFunction(path, 'the reference of a function leads nowhere', () =>
    port.resolve(reference),
  );
}

/** Looks up a native function by an untrusted name. */
export function unpackNative(
  name: unknown,
  port: FunctionPort | undefined,
  path: ValuePath,
): Callable {
  requireCompiler(port, path);
  const fn = typeof name === 'string' ? findNative(name, port?.modules) : undefined;
  if (fn === undefined) throw badValueError(path, `no native function of that name here`);
  return fn;
}

/** Compiles untrusted source to a function. */
export function unpackSource(
  source: string,
  port: FunctionPort | undefined,
  path: ValuePath,
): Callable {
  const compile = requireCompiler(port, path);
  return tryCreateFunction(path, 'the source of a function does not compile', () =>
    compile(source),
  );
}

function requireCompiler(
  port: FunctionPort | undefined,
  path: ValuePath,
): (source: string) => Callable {
  if (port?.compile === undefined) {
    throw codeRefusedError(path, 'code came; "functions.compile" would allow it');
  }
  return port.compile;
}

/** A port may throw on hostile input. That is reported as a bad value, not as a bug. */
function tryCreateFunction(path: ValuePath, reason: string, create: () => Callable): Callable {
  try {
    return create();
  } catch (error) {
    throw error instanceof LabError ? error : badValueError(path, reason, error);
  }
}
