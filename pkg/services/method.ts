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

/** Passes on the first answer, and ignores further ones. */
export function replyOnce(reply: Reply): Reply {
  let answered = false;
  return (...answer) => {
    if (answered) return;
    answered = true;
    reply(...answer);
  };
}
