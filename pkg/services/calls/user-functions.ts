/** Calls user-defined methods and RPC functions, which respond through a callback, a promise, or a return value. */
import { isCallable, type Callable } from '../../wire/values/callable.ts';
import { callbackPosition, hasNoParameters, usesParameter } from './callback-use.ts';
import { asResponseError, asError, replyOnce, type Reply } from './method.ts';

export interface UserCall {
  readonly args: readonly unknown[];
  readonly reply: Reply;
  /** Whether the result is optional. If so, a function that doesn't use its callback is done when it returns. */
  readonly mayReturnNothing?: boolean;
  /** Is told which argument is the callback, if any is. */
  readonly onCallback?: (position: number) => void;
}

/**
 * Calls a user-defined function with its arguments and a callback. Instead of using the callback, the function can
 * respond by returning a promise or a value. If it takes no callback, it can also return nothing.
 */
export function callUserFunction(
  fn: Callable,
  self: unknown,
  { args, reply, mayReturnNothing = false, onCallback }: UserCall,
): void {
  const answer = replyOnce((error, ...values) => reply(asResponseError(error), ...values));
  try {
    const position = callbackPosition(fn, args.length, self);
    const all = [...args];
    if (position !== undefined) {
      all[position] = answer;
      onCallback?.(position);
    }
    const result: unknown = Reflect.apply(fn, self, all);
    if (isThenable(result)) {
      result.then(
        (value) => answer(null, value),
        (error) => answer(asError(error)),
      );
    } else if (
      position === undefined ||
      hasNoParameters(fn) ||
      // If the function uses its callback, its return value (a `setTimeout` handle, for example) isn't the response.
      ((result !== undefined || mayReturnNothing) && !usesParameter(fn, position))
    ) {
      answer(null, result);
    }
  } catch (error) {
    answer(asError(error));
  }
}

interface Thenable {
  then(done: (value: unknown) => void, failed: (error: unknown) => void): void;
}

function isThenable(value: unknown): value is Thenable {
  return typeof value === 'object' && value !== null && 'then' in value && isCallable(value.then);
}
