/** The arrival times that the user chose for individual messages (`network.deliveries`). */

export interface Delivery {
  /** The message's ID. The simulator numbers all messages in the order that they're sent, starting at 1. */
  readonly message: number;
  readonly from: string;
  readonly to: string;
  readonly atMs: number;
}

export class Deliveries {
  readonly #unused: Set<Delivery>;

  constructor(deliveries: readonly Delivery[]) {
    this.#unused = new Set(deliveries);
  }

  /** Returns the chosen arrival time for a message that's being sent, if there is one. */
  take(id: number, from: string, to: string, nowMs: number): number | undefined {
    for (const one of this.#unused) {
      if (one.message !== id || one.from !== from || one.to !== to || one.atMs < nowMs) continue;
      this.#unused.delete(one);
      return one.atMs;
    }
    return undefined;
  }

  /** Describes the entries that matched no message. Read it at the end of the run. */
  get warnings(): readonly string[] {
    return [...this.#unused].map(
      ({ message, from, to, atMs }) =>
        `An entry in network.deliveries had no effect, because ${from} hadn't sent message ${message} to ${to} by ${atMs} ms.`,
    );
  }
}
