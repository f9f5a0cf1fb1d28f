/**
 * The gossip strategy of rounds through a hub. Every node collects its new rumors and sends them to the hub in one
 * batch. The hub merges the batches and sends the result to all nodes. So a round costs 2 (n - 1) batches, however much
 * they contain: the minimum with which every node learns everything, if messages go in one direction at a time. Source
 * of the bound: F. Harary, A. Schwenk 1974, "The communication problem on graphs and digraphs".
 *
 * Rounds stay synchronized without a common clock, as all nodes receive the hub's batch at about the same time. Each
 * node then pauses for `pauseMs` and sends its rumors, so that all batches reach the hub together. After the first one
 * the hub waits slightly longer than the others usually take, and sends the result. A value waits for half a round on
 * average, and then takes two hops.
 *
 * Every batch of a round carries its sender's digest, and nodes request what they lack. If the hub lags behind a node,
 * that node sends it a batch. A hub that does not reply is replaced (`HubSelector`).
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
  /** The time from a batch of the hub to the next batch to the hub; 0: no pause. A round takes two hops longer. */
  readonly pauseMs: number;
  /** How long the hub waits for the other batches of a round after the first. */
  readonly gatherMs: { readonly minMs: number; readonly maxMs: number };
  /** A hub that has not replied for this long is suspected. */
  readonly hubTimeoutMs: number;
}

export function hubStrategy(settings: RoundSettings): GossipStrategy {
  return {
    settings: { syncMs: 4000 },
    sendsDigests: true,
    start: (node, outbox) => new HubRounds(node, outbox, settings),
  };
}

/** The next round begins at least this many pauses after the last one, as timers may fire slightly early. */
const IN_STEP_PAUSES = 0.95;
/** If no batch arrives in step with the rounds, the hub sends its rumors after this many pauses. */
const FALLBACK_PAUSES = 1.5;

class HubRounds implements RumorForwarder {
  readonly #node: Node;
  readonly #outbox: GossipOutbox;
  readonly #settings: RoundSettings;
  readonly #hub: HubSelector;
  readonly #laggards: LaggardDetector;
  /** How long after the first batch of a round the other batches arrive. */
  readonly #lateness: DelayEstimate;
  /** The nodes whose batches the hub will acknowledge with its next result. */
  readonly #collected = new Set<NodeId>();
  /** Whether the batch being processed addresses this node as the hub, so that its rumors must be forwarded. */
  #collecting = false;
  /** When the last batch from the hub arrived. */
  #hubBatchAt = -Infinity;
  /** When this node last sent a batch to the hub. */
  #sentAt = -Infinity;
  /** When this node, as the hub, last sent a result. */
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
    // The node's own rumors, and those that did not come through the hub.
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

  /** When the hub sends its rumors if no round starts before. */
  get #fallbackAt(): number {
    return this.#spreadAt + FALLBACK_PAUSES * this.#settings.pauseMs;
  }

  /** Handles a batch that addresses this node as the hub. */
  #collect(from: NodeId): void {
    const { now } = this.#node;
    const { pauseMs, gatherMs } = this.#settings;
    if (now - this.#roundBeganAt > gatherMs.maxMs) this.#roundBeganAt = now;
    else this.#lateness.sample(now - this.#roundBeganAt, now);
    this.#collected.add(from);
    // A node that is out of step waits for the others. Otherwise the hub would get out of step with them.
    const inStep = now >= this.#spreadAt + IN_STEP_PAUSES * pauseMs;
    this.#scheduleSpread(inStep ? now + this.#lateness.waitMs(now) : this.#fallbackAt);
  }

  /**
   * Cancels the timeout if the digest covers all that was sent. A reply alone is not enough: it may be the reply to an
   * earlier batch, while the last one was lost.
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
      // The hub is alive. If nothing was sent for this long, the last batch was lost, and is sent again.
      const leftMs = this.#sentAt + this.#settings.hubTimeoutMs - this.#node.now;
      if (leftMs <= 0) this.#sendToHub();
      else this.#awaitReply(leftMs);
    });
  }

  /**
   * Drops the queue for the old hub. The receivers of the next batch see in its digest what they have missed, and
   * request it.
   */
  #replaceHub(hub: NodeId, sentAt: number): void {
    this.#hub.markTimedOut(hub, sentAt);
    this.#outbox.discard(hub);
    this.#sendToHub();
  }

  /** Makes sure that the hub sends its result no later than `at`. */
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
 * Selects the hub: the first node in the list that this node does not suspect, which may be itself. Nodes need not
 * agree, as any node that is addressed as the hub forwards to all.
 *
 * No node is suspected until the hub times out. Then all nodes are suspected that have sent nothing since the
 * unanswered batch. So a node that is cut off from the hub becomes its own hub, and sends to all others itself. The
 * nodes that receive its batches soon agree on the first node among them. Any message from a node clears the suspicion.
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

  /** Records that the hub has not replied to the batch sent at `sentAt`. */
  markTimedOut(hub: NodeId, sentAt: number): void {
    this.#suspected.add(hub);
    for (const id of this.#ids) {
      if ((this.#lastSeenAt.get(id) ?? -Infinity) < sentAt) this.#suspected.add(id);
    }
  }
}
