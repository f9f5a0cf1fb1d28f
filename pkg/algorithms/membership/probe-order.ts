/**
 * Chooses the next member to probe. Each pass probes every monitored member once, in a new random order, so no member
 * goes more than two passes without a probe (SWIM, section 4.3).
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { watchedBy } from './rings.ts';

export class ProbeOrder {
  readonly #self: NodeId;
  readonly #others: ReadonlySet<NodeId>;
  readonly #random: Random;
  /** The members left to probe in this pass, in reverse order. Some may have failed or left since the pass started. */
  #remaining: NodeId[] = [];

  /**
   * @param others All members except this node. The caller keeps this set up to date, and new members are probed
   *   starting with the next pass.
   */
  constructor(self: NodeId, others: ReadonlySet<NodeId>, random: Random) {
    this.#self = self;
    this.#others = others;
    this.#random = random;
  }

  /**
   * Moves a member to the front of the queue, even if this node doesn't monitor it. This provides a second opinion when
   * another node suspects the member.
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
