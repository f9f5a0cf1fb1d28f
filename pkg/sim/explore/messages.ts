/** Interns messages: those with equal sender, receiver and body get the same number. */
import { invariant } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';

/** Events are numbers: this one is `start`, messages count up from 0, and timers (`timers.ts`) down from -2. */
export const START = -1;

export interface ExploredMessage<M> {
  readonly from: NodeId;
  readonly to: NodeId;
  /** Absent: a notice that `from` is dead. */
  readonly body?: M;
}

export class MessageTable<M> {
  readonly #known: ExploredMessage<M>[] = [];
  readonly #numbers = new Map<string, number>();

  get size(): number {
    return this.#known.length;
  }

  numberOf(message: ExploredMessage<M>): number {
    const key = JSON.stringify([message.from, message.to, message.body]);
    let number = this.#numbers.get(key);
    if (number === undefined) {
      number = this.#known.length;
      this.#known.push(message);
      this.#numbers.set(key, number);
    }
    return number;
  }

  get(number: number): ExploredMessage<M> {
    const message = this.#known[number];
    invariant(message !== undefined, `there is no message ${number}`);
    return message;
  }
}
