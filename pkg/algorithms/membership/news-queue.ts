/**
 * SWIM's dissemination buffer. It tracks the members that have pending updates, and how many times each update has been
 * sent. Each update is piggybacked on `retransmit` * ceil(log10(n + 1)) messages (SWIM, section 4.1). Updates that have
 * been sent the fewest times go first, with ties broken in favor of the newest.
 *
 * The queue only holds IDs, and each member's current state is looked up at send time. A newer update therefore
 * replaces an older one about the same member, and the queue never grows longer than the member list.
 */
import type { NodeId } from '../../core/ids.ts';

export class NewsQueue {
  readonly #transmissions = new Map<NodeId, number>();

  get size(): number {
    return this.#transmissions.size;
  }

  add(id: NodeId): void {
    // Delete any existing entry first, so that the ID moves to the end of the map.
    this.#transmissions.delete(id);
    this.#transmissions.set(id, 0);
  }

  remove(id: NodeId): void {
    this.#transmissions.delete(id);
  }

  /**
   * Selects the updates for one message and counts them as sent. O(size log size).
   * @param limit How many times an update is sent before it's dropped.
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

/** Returns how many times to send each update in a group of `n` members, including this node. */
export function transmitLimit(retransmit: number, n: number): number {
  return retransmit * Math.ceil(Math.log10(n + 1));
}
