/**
 * Estimates how long a message was delayed in flight, for example because the receiver was paused. Node clocks aren't
 * synchronized, but arrival time minus send time is smallest for a message that wasn't delayed. Anything above that
 * minimum counts as delay.
 */
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import { setBounded } from '../../core/maps.ts';

/** The maximum rate at which we assume two machines' clocks drift apart. */
const DRIFT_RATE = 1e-4;

/** The maximum number of peers to track. */
const PEERS_MAX = 16_384;

/** The smallest difference seen between a message's send and arrival times, and the local time when it was seen. */
interface Baseline {
  readonly difference: number;
  readonly at: Millis;
}

export class DelayEstimator {
  readonly #baselines = new Map<NodeId, Baseline>();

  /** @param sentAt The send time according to the sender's clock. */
  estimate(peer: NodeId, sentAt: number, now: Millis): Millis {
    const difference = now - sentAt;
    const { difference: smallest, at } = this.#baselines.get(peer) ?? { difference, at: now };
    const expected = smallest + (now - at) * DRIFT_RATE;
    if (difference > expected) return millis(difference - expected);
    setBounded(this.#baselines, peer, { difference, at: now }, PEERS_MAX);
    return millis(0);
  }

  /** Drops a peer's baseline when its process exits, because the next process will have a different clock. */
  forget(peer: NodeId): void {
    this.#baselines.delete(peer);
  }
}
