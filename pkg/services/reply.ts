/**
 * The methods of built-in services, and their answers. A method answers exactly once, through a callback `(error,
 * value)`. Inside this folder all methods have the same form, `Method`. `NodeServices` converts them to the
 * functions of the public API (`api.ts`).
 */
import { errorText } from '../core/errors.ts';
import { isCallable, type Callable } from '../wire/values/callable.ts';

/**
 * Receives the answer of a method. `error` is null, an Error, or for a group call the errors by node. Some
 * group methods return more than one value.
 */
export type Reply = (error: unknown, value?: unknown, more?: unknown) => void;

/** A method of a built-in service. The arguments are unchecked, and separate from the callback. */
export interface Method {
  (args: readonly unknown[], reply: Reply, second: Reply): void;
  /**
   * Copies the arguments at the time of the call: the method runs later, and the caller may change them in
   * the meantime. Default: `copyPlainArguments`.
   */
  readonly copyArguments?: (args: readonly unknown[]) => readonly unknown[];
  /** This many leading arguments are never the callback, even if they are functions. Default: 0. */
  readonly fixedArguments?: number;
  /**
   * The method has a second, later answer. It goes to a callback at this position of the arguments. With
   * promises, the promise of the first answer has a second promise under this name.
   */
  readonly second?: { readonly name: string; readonly at: number };
}

/** Converts a method to a function of the public API. */
export type ApiAdapter = (method: Method) => Callable;

/** A built-in service. */
export type Methods = Readonly<Record<string, Method>>;

/** Separates the callback of the second answer from a list of arguments, if there is one. */
export function splitSecondCallback(
  { second }: Method,
  args: readonly unknown[],
): readonly [args: readonly unknown[], callback: Callable | undefined] {
  const last = second === undefined ? undefined : args[second.at];
  return isCallable(last) ? [args.slice(0, second?.at), last] : [args, undefined];
}

/** Separates the callback from the arguments before it, if there is one. */
export function splitCallback(
  { fixedArguments = 0 }: Method,
  args: readonly unknown[],
): readonly [args: readonly unknown[], callback: Callable | undefined] {
  const last = args.length > fixedArguments ? args.at(-1) : undefined;
  return isCallable(last) ? [args.slice(0, -1), last] : [args, undefined];
}

/** Converts a thrown value to an Error. An object keeps its message and all other fields. */
export function asError(thrown: unknown): Error {
  if (thrown instanceof Error) return thrown;
  if (typeof thrown !== 'object' || thrown === null) return new Error(errorText(thrown));
  const { message, ...data }: { readonly message?: unknown } = thrown;
  return Object.assign(
    new Error(typeof message === 'string' ? message : describeObject(thrown)),
    data,
  );
}

function describeObject(thrown: object): string {
  try {
    return JSON.stringify(thrown);
  } catch {
    // For example because of a cyclic structure.
    return errorText(thrown);
  }
}

/**
 * The error of an answer in the form that this layer returns: null, an Error, or the errors of a group by
 * short id. User-defined methods may call back with anything. By convention all falsy values mean that there
 * is no error.
 */
export function asAnswerError(error: unknown): unknown {
  if (error instanceof Error) return error;
  if (typeof error === 'object' && error !== null) {
    const isMap = Object.values(error).every((each) => each instanceof Error);
    return isMap ? error : asError(error);
  }
  return error ? asError(error) : null;
}

/** Runs a built-in method. Errors that it throws, for example for invalid arguments, become its answer. */
export function runMethod(
  method: Method,
  args: readonly unknown[],
  reply: Reply,
  second: Reply = () => undefined,
): void {
  const [answer, secondAnswer] = [replyOnce(reply), replyOnce(second)];
  const failBoth: Reply = (error) => {
    answer(error);
    secondAnswer(error);
  };
  tryOrReply(failBoth, () => method(args, answer, secondAnswer));
}

/** Runs a part of a call, for example after an answer. Errors that it throws are passed to `reply`. */
export function tryOrReply(reply: Reply, work: () => void): void {
  try {
    work();
  } catch (error) {
    reply(asError(error));
  }
}

/**
 * Calls a user-defined function with its arguments and a callback. Instead of using the callback, the function may
 * answer by settling a returned promise, by returning a value, or, if it has no parameters, by returning nothing.
 */
export function callUserFunction(
  fn: Callable,
  self: unknown,
  { args, reply }: { readonly args: readonly unknown[]; readonly reply: Reply },
): void {
  const answer = replyOnce((error, ...values) => reply(asAnswerError(error), ...values));
  try {
    const result: unknown = Reflect.apply(fn, self, [...args, answer]);
    if (isThenable(result)) {
      result.then(
        (value) => answer(null, value),
        (error) => answer(asError(error)),
      );
    } else if (hasNoParameters(fn) || (result !== undefined && !usesCallback(fn, args.length))) {
      answer(null, result);
    }
  } catch (error) {
    answer(asError(error));
  }
}

/** Passes on the first answer, and ignores further ones. */
export function replyOnce(reply: Reply): Reply {
  let answered = false;
  return (...answer) => {
    if (answered) return;
    answered = true;
    reply(...answer);
  };
}

interface Thenable {
  then(done: (value: unknown) => void, failed: (error: unknown) => void): void;
}

function isThenable(value: unknown): value is Thenable {
  return typeof value === 'object' && value !== null && 'then' in value && isCallable(value.then);
}

const GAP = String.raw`(?:\s|/\*[^]*?\*/|//.*\n)*`;
const NAME = String.raw`(?:[\p{ID_Continue}$#]+|'[^']*'|"[^"]*"|\[[^\]]*\])?`;
const NO_PARAMETERS = new RegExp(
  String.raw`^(?:async${GAP})?(?:function${GAP})?\*?${GAP}${NAME}${GAP}\(${GAP}\)`,
  'u',
);
/** An arrow function with a single parameter without parentheses. */
const BARE_PARAMETER = /^(?:async\s+)?([\p{ID_Continue}$]+)\s*=>/u;
const WORDS = /[\p{ID_Continue}$]+/gu;
const QUOTED = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"/g;

export function hasNoParameters(fn: Callable): boolean {
  return fn.length === 0 && NO_PARAMETERS.test(String(fn));
}

/**
 * Whether a function may call the callback that it gets after `count` arguments: it has a parameter there,
 * and mentions it again. Such a function may return anything, for example the timer of `setTimeout`.
 */
function usesCallback(fn: Callable, count: number): boolean {
  const text = String(fn);
  // Quotation marks inside a template literal would be misread.
  const source = text.includes('`') ? text : text.replaceAll(QUOTED, "''");
  const words: readonly string[] = source.match(WORDS) ?? [];
  if (words.includes('arguments')) return true;
  const parameters = parametersOf(source);
  const last = parameters.at(-1)?.trim() ?? '';
  const parameter = parameters[count]?.trim() ?? (last.startsWith('...') ? last : '');
  // A destructuring pattern cannot call the callback.
  if (/^[{[]/.test(parameter)) return false;
  const [name] = parameter.match(WORDS) ?? [];
  return name !== undefined && words.filter((word) => word === name).length > 1;
}

/**
 * Reads the parameters of a function from its source. `length` is not enough, as it counts neither `callback
 * = () => {}` nor `...args`.
 */
function parametersOf(source: string): readonly string[] {
  const bare = BARE_PARAMETER.exec(source)?.[1];
  if (bare !== undefined) return [bare];
  const found: string[] = [];
  let [depth, parameter] = [0, ''];
  for (const character of source.slice(source.indexOf('(') + 1)) {
    if (depth === 0 && (character === ',' || character === ')')) {
      found.push(parameter);
      parameter = '';
      if (character === ')') break;
      continue;
    }
    if ('([{'.includes(character)) depth += 1;
    else if (')]}'.includes(character)) depth -= 1;
    parameter += character;
  }
  return found;
}
