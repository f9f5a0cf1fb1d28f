/** Measures how much a Byzantine node deviated from a custom protocol. */
import type { Effect } from '../../core/process.ts';
import type { UserMessage } from '../plan.ts';

export type UserSend = Extract<Effect<UserMessage>, { kind: 'send' }>;

/**
 * Counts Byzantine faults by comparing what a Byzantine node sends each peer with what an honest node would have sent.
 * Order doesn't matter, so a message that's merely late doesn't count.
 */
export class LieCounter {
  /** For each receiver and message, how many copies an honest node would have sent, minus how many were sent. */
  readonly #balance = new Map<string, number>();

  countExpected(send: UserSend): void {
    this.#count(send, 1);
  }

  countSent(send: UserSend): void {
    this.#count(send, -1);
  }

  view(): { readonly lies: number } {
    const balances = [...this.#balance.values()];
    const missing = balances.reduce((sum, count) => sum + Math.max(0, count), 0);
    const added = balances.reduce((sum, count) => sum + Math.max(0, -count), 0);
    // Take the larger total instead of the sum, because an altered message shows up as both missing and added.
    return { lies: Math.max(missing, added) };
  }

  #count({ to, body }: UserSend, by: number): void {
    const key = `${to} ${JSON.stringify(body.body)}`;
    const count = (this.#balance.get(key) ?? 0) + by;
    if (count === 0) this.#balance.delete(key);
    else this.#balance.set(key, count);
  }
}
