/** Runs functions periodically. Each task has an ID that is valid on every node. */
import { LabError } from '../core/errors.ts';
import type { Millis } from '../core/ids.ts';
import { isFailure } from './calls/call-each.ts';
import { asError, type Reply } from './calls/method.ts';
import { isCallable, type Callable } from '../wire/values/callable.ts';
import type { ServiceProcess } from './service-process.ts';
import { asDurationMs } from './duration.ts';
import { callUserFunction } from './calls/user-functions.ts';

export class PeriodicTasks {
  readonly #process: ServiceProcess;
  readonly #idPrefix: string;
  readonly #callbacks: boolean | undefined;
  #lastNumber = 0;
  /** Maps each running task to the error from its most recent run, if any. */
  readonly #errors = new Map<string, Error | undefined>();

  /** @param idPrefix Identifies the node that runs the tasks. */
  constructor(process: ServiceProcess, idPrefix: string, callbacks?: boolean) {
    this.#callbacks = callbacks;
    this.#process = process;
    this.#idPrefix = idPrefix;
  }

  /** Runs `fn` every `everyMs`, starting after one interval, and returns the task ID. Must be called within a step. */
  start(everyMs: unknown, fn: unknown): string {
    const ms = asDurationMs(everyMs, 'ms');
    if (!isCallable(fn)) throw new LabError('ERR_BAD_SHAPE', 'rpc must be a function.');
    this.#lastNumber += 1;
    const id = `${this.#idPrefix}:${this.#lastNumber}`;
    this.#errors.set(id, undefined);
    this.#schedule(id, ms, fn);
    return id;
  }

  /** @returns whether the task was running, and the error from its most recent run, if any. */
  cancel(id: string): { readonly changed: boolean; readonly error?: Error } {
    const error = this.#errors.get(id);
    this.#errors.delete(id);
    const changed = this.#process.clearTimer(`at:${id}`);
    return error === undefined ? { changed } : { changed, error };
  }

  #schedule(id: string, ms: Millis, fn: Callable): void {
    this.#process.setTimer(`at:${id}`, ms, () => {
      this.#schedule(id, ms, fn);
      const reply: Reply = (error) => {
        if (this.#errors.has(id))
          this.#errors.set(id, isFailure(error) ? asError(error) : undefined);
      };
      callUserFunction(fn, undefined, { args: [], reply, callbacks: this.#callbacks });
    });
  }
}
