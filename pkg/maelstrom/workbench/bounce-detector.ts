/**
 * Detects messages that bounce between nodes with no timer or request behind them, as when nodes acknowledge
 * acknowledgments. We can't see a program's timers, so a message counts as an echo if it promptly follows a delivery.
 */

/** How soon after a delivery from another node a message counts as an echo. */
const PROMPT_MS = 5;

/** How many messages in a row must be echoes. */
const ECHOES_MIN = 20;

const TYPES_MAX = 1000;

export class BounceDetector {
  /** When each node last got a message from another node. */
  readonly #deliveredAt = new Map<string, number>();
  /** When each node last got a message from a client or a service. */
  readonly #requestedAt = new Map<string, number>();
  /** The types of message that were sent unprompted. A timer's period can equal the latency, so they can look like echoes. */
  readonly #timedTypes = new Set<unknown>();
  #echoes = 0;
  #latest: { readonly node: string; readonly at: number } | undefined;

  /** @param isFromNode False for a message from a client or a service, which is a reason to send. */
  recordDelivery(node: string, isFromNode: boolean, at: number): void {
    if (isFromNode) this.#deliveredAt.set(node, at);
    else {
      this.#requestedAt.set(node, at);
      this.#echoes = 0;
    }
  }

  /** Records a message from one node to another. */
  recordSend(node: string, type: unknown, at: number): void {
    const isAfter = (times: ReadonlyMap<string, number>): boolean =>
      at - (times.get(node) ?? -Infinity) <= PROMPT_MS;
    const followsPeer = isAfter(this.#deliveredAt);
    if (!followsPeer && !isAfter(this.#requestedAt) && this.#timedTypes.size < TYPES_MAX)
      this.#timedTypes.add(type);
    const isEcho = followsPeer && !this.#timedTypes.has(type);
    this.#echoes = isEcho ? this.#echoes + 1 : 0;
    this.#latest = { node, at };
  }

  /** Returns the node that sent the latest echo, if messages are still bouncing. */
  bouncingNode(now: number, hasMessagesInFlight: boolean): string | undefined {
    const { node, at = -Infinity } = this.#latest ?? {};
    const isFlowing = hasMessagesInFlight || now - at <= PROMPT_MS;
    return isFlowing && this.#echoes >= ECHOES_MIN ? node : undefined;
  }
}
