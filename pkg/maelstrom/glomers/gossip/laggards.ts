/**
 * Detects laggards: peers that lack rumors which this node has had for a long time, because one of the two was cut off.
 * Anti-entropy would find them too, but only one peer at a time. The digest in a laggard's batch reveals it at once.
 * The node then sends its own digest, and the peer requests the missing rumors.
 */
import type { NodeId } from '../../../core/ids.ts';
import { spansCover, type IdSpan } from '../../../algorithms/gossip/reliable/id-spans.ts';
import type { Node } from '../../node/node.ts';
import type { GossipBatch } from './batch.ts';
import type { GossipOutbox } from './strategy.ts';

/** A rumor that a node has had for this long has reached all other reachable nodes. */
const PROPAGATION_MS = 1000;

/** This node's digest at some time. */
interface DigestSnapshot {
  readonly at: number;
  readonly digest: readonly IdSpan[];
}

/** When a laggard last got this node's digest. */
interface Backoff {
  readonly sentAt: number;
  /**
   * The minimum time until the peer gets the digest again. It doubles each time, as the peer may lack a rumor that no
   * node can send any more.
   */
  readonly delayMs: number;
}

export class LaggardDetector {
  readonly #node: Pick<Node, 'now'>;
  readonly #outbox: Pick<GossipOutbox, 'digest'>;
  /** The latest two snapshots, at least `PROPAGATION_MS` apart. */
  #earlier: DigestSnapshot = { at: -Infinity, digest: [] };
  #later: DigestSnapshot = this.#earlier;
  readonly #backoffs = new Map<NodeId, Backoff>();

  constructor(node: Pick<Node, 'now'>, outbox: Pick<GossipOutbox, 'digest'>) {
    this.#node = node;
    this.#outbox = outbox;
  }

  /** Whether the sender of a batch should get this node's digest now. Must be called before the batch is processed. */
  shouldSendDigest(from: NodeId, { has }: GossipBatch): boolean {
    if (has.length === 0) return false;
    const { now } = this.#node;
    if (now - this.#later.at >= PROPAGATION_MS) {
      this.#earlier = this.#later;
      this.#later = { at: now, digest: this.#outbox.digest };
    }
    if (spansCover(has, this.#earlier.digest)) {
      this.#backoffs.delete(from);
      return false;
    }
    const last = this.#backoffs.get(from);
    if (last !== undefined && now - last.sentAt < last.delayMs) return false;
    this.#backoffs.set(from, {
      sentAt: now,
      delayMs: last === undefined ? PROPAGATION_MS : 2 * last.delayMs,
    });
    return true;
  }
}
