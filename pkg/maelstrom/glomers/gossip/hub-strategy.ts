/**
 * A gossip strategy that works in rounds through a hub. Each node collects its new rumors and sends them to the hub in
 * one batch. The hub merges the batches and sends the result to every node. A round therefore costs 2(n - 1) batches
 * regardless of their size, which is the minimum for every node to learn everything using one-way messages (F. Harary
 * and A. Schwenk 1974, "The communication problem on graphs and digraphs").
 *
 * Rounds stay synchronized without a shared clock because all nodes receive the hub's batch at about the same time.
 * Each node then waits for `pauseMs` before sending its rumors, so the batches reach the hub together. When the first
 * batch arrives, the hub waits slightly longer than the other batches usually take to arrive, and then sends the
 * result. On average, a value waits for half a round and then takes two hops.
 *
 * Every batch in a round carries its sender's digest, and nodes request any rumors they're missing. If a node sees that
 * the hub is missing rumors, the node sends the hub a batch. An unresponsive hub is replaced (see `HubSelector`).
 */
import type { NodeId } from '../../../core/ids.ts';
import { DelayEstimate } from '../../../algorithms/gossip/reliable/delays.ts';
import { spansCover, type IdSpan } from '../../../algorithms/gossip/reliable/id-spans.ts';
import type { StoredRumor } from '../../../algorithms/gossip/reliable/store.ts';
import type { Node } from '../../node/node.ts';
import { LaggardDetector } from './laggards.ts';
import type { GossipBatch } from './batch.ts';
import type { GossipOutbox, RumorForwarder, GossipStrategy } from './strategy.ts';

interface RoundSettings {
  /** How long a node waits after the hub's batch before sending its own. A round takes this long plus two hops. */
  readonly pauseMs: number;
  /** Bounds on how long the hub waits for the rest of a round's batches after the first one arrives. */
  readonly gatherMs: { readonly minMs: number; readonly maxMs: number };
  /** How long to wait for the hub to respond before suspecting that it has failed. */
  readonly hubTimeoutMs: number;
}

export function hubStrategy(settings: RoundSettings): GossipStrategy {
  return {
    settings: { syncMs: 4000 },
    sendsDigests: true,
    start: (node, outbox) => new HubRounds(node, outbox, settings),
  };
}

/** The minimum time between rounds, as a multiple of `pauseMs`. It's less than 1 because timers can fire early. */
const IN_STEP_PAUSES = 0.95;
/** The hub sends its rumors anyway if no on-time batch arrives within this multiple of `pauseMs`. */
const FALLBACK_PAUSES = 1.5;

class HubRounds implements RumorForwarder {
  readonly #node: Node;
  readonly #outbox: GossipOutbox;
  readonly #settings: RoundSettings;
  readonly #hub: HubSelector;
  readonly #laggards: LaggardDetector;
  /** Estimates how long the remaining batches take to arrive after the first batch of a round. */
  readonly #lateness: DelayEstimate;
  /** The nodes whose batches the hub will acknowledge in its next merged batch. */
  readonly #collected = new Set<NodeId>();
  /** Whether we're handling a batch whose sender treats us as the hub. If so, we must forward the batch's rumors. */
  #collecting = false;
  /** When the last batch from the hub arrived. */
  #hubBatchAt = -Infinity;
  /** When this node last sent a batch to the hub. */
  #sentAt = -Infinity;
  /** When this node, acting as the hub, last sent a merged batch. */
  #spreadAt = -Infinity;
  #roundBeganAt = -Infinity;
  #cancelSend: (() => void) | undefined;
  #nextSpread: { readonly at: number; readonly cancel: () => void } | undefined;
  #cancelHubTimeout: (() => void) | undefined;
  /** This node's digest when it last sent a batch to the hub. */
  #sentDigest: readonly IdSpan[] = [];

  constructor(node: Node, outbox: GossipOutbox, settings: RoundSettings) {
    this.#node = node;
    this.#outbox = outbox;
    this.#settings = settings;
    this.#hub = new HubSelector(node.id, node.ids);
    this.#laggards = new LaggardDetector(node, outbox);
    this.#lateness = new DelayEstimate(settings.gatherMs);
  }

  routes({ root }: StoredRumor, from: NodeId | undefined): readonly NodeId[] {
    const { id: self, others } = this.#node;
    const hub = this.#hub.id;
    if (hub === self || this.#collecting) return others.filter((id) => id !== from && id !== root);
    // Send the hub our own rumors, and any that didn't come from the hub.
    return from === hub ? [] : [hub];
  }

  onRumorsQueued(): void {
    if (this.#collecting) return;
    if (this.#hub.id === this.#node.id) this.#scheduleSpread(this.#fallbackAt);
    else this.#scheduleSend();
  }

  beforeBatch(from: NodeId, batch: GossipBatch): void {
    const { round, has } = batch;
    this.#hub.markAlive(from, this.#node.now);
    this.#collecting = round === 'collect';
    if (round === 'collect') return this.#collect(from);
    const isFromHub = round !== undefined && from === this.#hub.id;
    if (isFromHub) this.#hubBatchAt = this.#node.now;
    if (isFromHub || round === 'answer') this.#acknowledge(has);
    if (isFromHub && this.#laggards.shouldSendDigest(from, batch)) this.#scheduleSend();
  }

  afterBatch(): void {
    this.#collecting = false;
  }

  /** The time at which the hub sends its rumors if no round has started by then. */
  get #fallbackAt(): number {
    return this.#spreadAt + FALLBACK_PAUSES * this.#settings.pauseMs;
  }

  /** Handles a batch that treats this node as the hub. */
  #collect(from: NodeId): void {
    const { now } = this.#node;
    const { pauseMs, gatherMs } = this.#settings;
    if (now - this.#roundBeganAt > gatherMs.maxMs) this.#roundBeganAt = now;
    else this.#lateness.sample(now - this.#roundBeganAt, now);
    this.#collected.add(from);
    // If a batch arrives early, keep waiting for the other nodes' batches, so that the hub stays in sync with them.
    const inStep = now >= this.#spreadAt + IN_STEP_PAUSES * pauseMs;
    this.#scheduleSpread(inStep ? now + this.#lateness.waitMs(now) : this.#fallbackAt);
  }

  /**
   * Cancels the timeout if the hub's digest covers everything we sent. A response alone isn't enough, because it
   * could be for an earlier batch while the latest batch was lost.
   */
  #acknowledge(has: readonly IdSpan[]): void {
    if (!spansCover(has, this.#sentDigest)) return;
    this.#cancelHubTimeout?.();
    this.#cancelHubTimeout = undefined;
  }

  #scheduleSend(): void {
    if (this.#cancelSend !== undefined) return;
    const { now } = this.#node;
    const waitMs = Math.max(0, this.#hubBatchAt + this.#settings.pauseMs - now);
    this.#cancelSend = this.#node.after(waitMs, () => {
      this.#cancelSend = undefined;
      this.#sendToHub();
    });
  }

  #sendToHub(): void {
    const { now } = this.#node;
    const hub = this.#hub.id;
    if (hub === this.#node.id) return this.#spread();
    this.#sentDigest = this.#outbox.digest;
    this.#sentAt = now;
    this.#outbox.send([hub], { always: true, round: 'collect' });
    this.#awaitReply();
  }

  /** @param afterMs The time from now until the hub times out. */
  #awaitReply(afterMs = this.#settings.hubTimeoutMs): void {
    const { now: since } = this.#node;
    const hub = this.#hub.id;
    this.#cancelHubTimeout ??= this.#node.after(afterMs, () => {
      this.#cancelHubTimeout = undefined;
      if (this.#hubBatchAt <= since) return this.#replaceHub(hub, since);
      // The hub has sent a batch, so it's alive. If our own last batch has timed out, assume it was lost and resend.
      const leftMs = this.#sentAt + this.#settings.hubTimeoutMs - this.#node.now;
      if (leftMs <= 0) this.#sendToHub();
      else this.#awaitReply(leftMs);
    });
  }

  /**
   * Switches hubs and drops the old hub's queue. Nodes that receive our next batch use its digest to find and
   * request the rumors that they missed.
   */
  #replaceHub(hub: NodeId, sentAt: number): void {
    this.#hub.markTimedOut(hub, sentAt);
    this.#outbox.discard(hub);
    this.#sendToHub();
  }

  /** Ensures that the hub sends its merged batch no later than `at`. */
  #scheduleSpread(at: number): void {
    if (this.#nextSpread !== undefined) {
      if (this.#nextSpread.at <= at) return;
      this.#nextSpread.cancel();
    }
    const waitMs = Math.max(0, at - this.#node.now);
    this.#nextSpread = { at, cancel: this.#node.after(waitMs, () => this.#spread()) };
  }

  #spread(): void {
    this.#nextSpread?.cancel();
    this.#nextSpread = undefined;
    this.#spreadAt = this.#node.now;
    this.#outbox.send([...this.#collected], { always: true, round: 'answer' });
    this.#outbox.send(this.#node.others, { always: this.#collected.size === 0, round: 'spread' });
    this.#collected.clear();
  }
}

/**
 * Selects the hub, which is the first node in the list that this node doesn't suspect (possibly itself). Nodes don't
 * have to agree on the hub, because any node that's treated as the hub forwards rumors to all the others.
 *
 * No node is suspected until the hub times out. At that point, we suspect every node that's been silent since we sent
 * the unacknowledged batch. A node that's partitioned from the hub thus becomes its own hub and sends to all nodes. On
 * that side of the partition, whichever node comes first in the list soon becomes the hub. We stop suspecting a node as
 * soon as we receive any message from it.
 */
class HubSelector {
  readonly #self: NodeId;
  readonly #ids: readonly NodeId[];
  readonly #suspected = new Set<NodeId>();
  readonly #lastSeenAt = new Map<NodeId, number>();

  constructor(self: NodeId, ids: readonly NodeId[]) {
    this.#self = self;
    this.#ids = ids;
  }

  get id(): NodeId {
    return this.#ids.find((id) => id === this.#self || !this.#suspected.has(id)) ?? this.#self;
  }

  markAlive(from: NodeId, now: number): void {
    this.#suspected.delete(from);
    this.#lastSeenAt.set(from, now);
  }

  /** Records that the hub didn't respond to the batch sent at `sentAt`. */
  markTimedOut(hub: NodeId, sentAt: number): void {
    this.#suspected.add(hub);
    for (const id of this.#ids) {
      if ((this.#lastSeenAt.get(id) ?? -Infinity) < sentAt) this.#suspected.add(id);
    }
  }
}
