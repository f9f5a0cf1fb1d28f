/** A process's named timers and their callbacks. */
import type { Millis } from '../core/ids.ts';
import type { Effect } from '../core/process.ts';

export class Timers {
  readonly #perform: (effect: Effect<never>) => void;
  readonly #running = new Map<string, () => void>();

  /** @param perform Receives the timer effects synchronously. */
  constructor(perform: (effect: Effect<never>) => void) {
    this.#perform = perform;
  }

  /** Runs `fire` after a delay, unless `clear` is called first. Replaces any timer with the same name. */
  set(name: string, afterMs: Millis, fire: () => void): void {
    this.#running.set(name, fire);
    this.#perform({ kind: 'setTimer', timer: name, afterMs });
  }

  /** @returns whether the timer existed. */
  clear(name: string): boolean {
    this.#perform({ kind: 'clearTimer', timer: name });
    return this.#running.delete(name);
  }

  fire(name: string): void {
    const fire = this.#running.get(name);
    this.#running.delete(name);
    fire?.();
  }
}
