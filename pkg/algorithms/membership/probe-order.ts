/**
 * Chooses the next member to probe. Each lap visits every member that this node watches once, in a new random
 * order, so no member waits for longer than two laps (SWIM, section 4.3).
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { watchedBy } from './rings.ts';

export class ProbeOrder {
  readonly #self: NodeId;
  readonly #others: ReadonlySet<NodeId>;
  readonly #random: Random;
  /** The members still to probe in this lap, in reverse order. Some may have gone meanwhile. */
  #remaining: NodeId[] = [];

  /**
   * @param others All members except this node; the owner changes the set. A new member is probed from the next
   *   lap on.
   */
  constructor(self: NodeId, others: ReadonlySet<NodeId>, random: Random) {
    this.#self = self;
    this.#others = others;
    this.#random = random;
  }

  /**
   * Probes the member next, even if this node does not watch it: another node suspects it, and a second opinion
   * is needed.
   */
  probeNext(id: NodeId): void {
    this.#remaining = this.#remaining.filter((other) => other !== id);
    this.#remaining.push(id);
  }

  /** @returns undefined when there is no member to probe. */
  next(): NodeId | undefined {
    let id = this.#remaining.pop();
    while (id !== undefined && !this.#others.has(id)) id = this.#remaining.pop();
    if (id !== undefined) return id;
    this.#remaining = this.#random.shuffle([...watchedBy(this.#self, this.#others)]);
    return this.#remaining.pop();
  }
}
