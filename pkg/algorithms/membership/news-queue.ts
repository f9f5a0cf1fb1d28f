/**
 * SWIM's dissemination buffer: the members about which there is news, and how often that news was sent. Each
 * piece of news is piggybacked on lambda * ceil(log10(n + 1)) messages (SWIM, section 4.1). News that was sent
 * least often goes first, and the newest of those before the others.
 *
 * The queue holds ids, and a message takes the current state of each. So newer news about a member replaces
 * older news, and the queue is never longer than the list of members.
 */
import type { NodeId } from '../../core/ids.ts';

export class NewsQueue {
  readonly #transmissions = new Map<NodeId, number>();

  get size(): number {
    return this.#transmissions.size;
  }

  /** Adds news about a member. */
  add(id: NodeId): void {
    // Deletes first, so that the newest comes last.
    this.#transmissions.delete(id);
    this.#transmissions.set(id, 0);
  }

  remove(id: NodeId): void {
    this.#transmissions.delete(id);
  }

  /**
   * Takes the news for one message, and counts it as sent. O(size log size).
   * @param limit How often news is sent before it is dropped.
   */
  take(count: number, limit: number): NodeId[] {
    const taken = [...this.#transmissions]
      .toReversed()
      .toSorted(([, a], [, b]) => a - b)
      .slice(0, count);
    for (const [id, sent] of taken) {
      if (sent + 1 >= limit) this.#transmissions.delete(id);
      else this.#transmissions.set(id, sent + 1);
    }
    return taken.map(([id]) => id);
  }
}

/** How often news is sent among `n` members, including this node. */
export function transmitLimit(retransmit: number, n: number): number {
  return retransmit * Math.ceil(Math.log10(n + 1));
}
