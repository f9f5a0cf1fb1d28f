/**
 * The interface of services for programs: methods that take a callback, or return a promise when
 * there is none. Promises exist only here, so that everything below runs in the simulator.
 */
import { errorCode, errorText } from '../core/errors.ts';
import {
  splitCallback,
  splitSecondCallback,
  type ApiAdapter,
  type Reply,
} from '../services/method.ts';
import type { NodeServices } from '../services/node-services.ts';
import type { Log } from './log.ts';

/** A promise that knows whether it is awaited. */
class Answer extends Promise<unknown> {
  /** `then` returns an ordinary promise. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  awaited = false;

  // oxlint-disable-next-line unicorn/no-thenable -- a promise has it anyway
  override then<A = unknown, B = never>(
    done?: ((value: unknown) => A | PromiseLike<A>) | null,
    failed?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.awaited = true;
    // oxlint-disable-next-line promise/no-callback-in-promise -- these are the promise's own
    return super.then(done, failed);
  }
}

/** @param log Receives errors that would otherwise go unreported. */
export function promiseAdapter(node: NodeServices, log: Log): ApiAdapter {
  return (method) =>
    (...args) => {
      const [rest, second] = splitSecondCallback(method, args);
      const [methodArgs, callback] = splitCallback(method, rest);
      if (callback !== undefined || second !== undefined) {
        node.invoke(
          method,
          methodArgs,
          (...answer) => callback?.(...answer),
          (...answer) => second?.(...answer),
        );
        return undefined;
      }
      const [first, later] = [createDeferred(), createDeferred()];
      const { promise } = first;
      const reply: Reply = (...answer) => {
        first.reply(...answer);
        const [error] = answer;
        if (!(error instanceof Error)) return;
        // A caller that awaits the result directly has done so by then.
        setImmediate(() => {
          if (!promise.awaited)
            log('warn', 'unheard-error', { code: errorCode(error), message: errorText(error) });
        });
      };
      node.invoke(method, methodArgs, reply, later.reply);
      if (method.second === undefined) return promise;
      return Object.assign(promise, { [method.second.name]: later.promise });
    };
}

/** A promise, and the reply that settles it. */
function createDeferred(): { readonly promise: Answer; readonly reply: Reply } {
  let reply: Reply | undefined;
  const promise = new Answer((resolve, reject) => {
    reply = (...answer) => settle(answer, resolve, reject);
  });
  // Callers may ignore the result, so an unhandled rejection must not end the program.
  promise.catch(() => undefined);
  promise.awaited = false;
  return { promise, reply: (...answer) => reply?.(...answer) };
}

/** A group's errors by node are part of the value: one node's failure does not hide the others. */
function settle(
  [error, value, more]: Parameters<Reply>,
  resolve: (value: unknown) => void,
  reject: (error: Error) => void,
): void {
  if (error === null || error === undefined) resolve(value);
  else if (error instanceof Error) reject(error);
  else resolve({ errors: error, values: value, ...(more === undefined ? {} : { bySid: more }) });
}
