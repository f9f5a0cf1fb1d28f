/**
 * Types and helpers for the methods of built-in services. A method responds exactly once, through an `(error, value)`
 * callback. Within this folder, every method has the type `Method`, and `NodeServices` converts them to the functions
 * of the public API (`api.ts`).
 */
import { errorText } from '../../core/errors.ts';
import { isCallable, type Callable } from '../../wire/values/callable.ts';

/**
 * Receives a method's response. `error` is null, an Error, or (for a group call) a map of errors by node. Some group
 * methods return more than one value.
 */
export type Reply = (error: unknown, value?: unknown, more?: unknown) => void;

/** A method of a built-in service. It receives its unvalidated arguments separately from the callback. */
export interface Method {
  (args: readonly unknown[], reply: Reply, second: Reply): void;
  /**
   * Copies the arguments at call time, because the caller may change them before the method runs. Defaults to
   * `copyPlainArguments`.
   */
  readonly copyArguments?: (args: readonly unknown[]) => readonly unknown[];
  /** The number of leading arguments that are never treated as the callback, even if they're functions. Default: 0. */
  readonly fixedArguments?: number;
  /**
   * Set if the method responds a second time, later. `at` is the argument index of the callback for that response. If
   * the caller uses promises, the second promise is a property of the first, and `name` is the property's name.
   */
  readonly second?: { readonly name: string; readonly at: number };
}

/** Converts a method to a function of the public API. */
export type ApiAdapter = (method: Method) => Callable;

/** A built-in service. */
export type Methods = Readonly<Record<string, Method>>;

/** Splits off the callback for the second response, if the arguments include one. */
export function splitSecondCallback(
  { second }: Method,
  args: readonly unknown[],
): readonly [args: readonly unknown[], callback: Callable | undefined] {
  const last = second === undefined ? undefined : args[second.at];
  return isCallable(last) ? [args.slice(0, second?.at), last] : [args, undefined];
}

/** Splits off the trailing callback, if the arguments include one. */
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
    // Fall back to a plain description if the object can't be serialized, for example because it has a cycle.
    return errorText(thrown);
  }
}

/**
 * Normalizes a response's error to null, an Error, or a map of errors by short ID. User-defined methods can pass
 * anything to their callback. By convention, any falsy value means success.
 */
export function asResponseError(error: unknown): unknown {
  if (error instanceof Error) return error;
  if (typeof error === 'object' && error !== null) {
    const isMap = Object.values(error).every((each) => each instanceof Error);
    return isMap ? error : asError(error);
  }
  return error ? asError(error) : null;
}

/** Runs a built-in method. If the method throws, for example on invalid arguments, the error becomes the response. */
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

/** Runs `work` and passes any error that it throws to `reply`. */
export function tryOrReply(reply: Reply, work: () => void): void {
  try {
    work();
  } catch (error) {
    reply(asError(error));
  }
}

/** Wraps `reply` so that it forwards the first response and ignores the rest. */
export function replyOnce(reply: Reply): Reply {
  let answered = false;
  return (...answer) => {
    if (answered) return;
    answered = true;
    reply(...answer);
  };
}
