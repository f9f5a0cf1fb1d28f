/**
 * Estimates how long messages were delayed in flight, for example because their receiver was paused. The clocks of
 * two nodes are unrelated, but arrival time minus send time is smallest for a message that was not delayed. Any
 * excess over that minimum is delay.
 */
import { millis, type Millis, type NodeId } from '../core/ids.ts';
import { setBounded } from '../core/maps.ts';

/** The clocks of two machines may drift apart by this share. */
const DRIFT_RATE = 1e-4;

/** The number of peers remembered. */
const PEERS_MAX = 16_384;

/** The smallest difference between arrival and send time so far, and when it was seen, by this node's clock. */
interface Baseline {
  readonly difference: number;
  readonly at: Millis;
}

export class DelayEstimator {
  readonly #baselines = new Map<NodeId, Baseline>();

  /** @param sentAt By the clock of the sender. */
  estimate(peer: NodeId, sentAt: number, now: Millis): Millis {
    const difference = now - sentAt;
    const { difference: smallest, at } = this.#baselines.get(peer) ?? { difference, at: now };
    const expected = smallest + (now - at) * DRIFT_RATE;
    if (difference > expected) return millis(difference - expected);
    setBounded(this.#baselines, peer, { difference, at: now }, PEERS_MAX);
    return millis(0);
  }

  /** The process of a peer has ended. Its successor has another clock. */
  forget(peer: NodeId): void {
    this.#baselines.delete(peer);
  }
}
