/**
 * Rounds through a hub. Every node collects what it was told, and sends it to the hub in one letter. The hub
 * combines the letters, and sends the result to all nodes. So a round costs 2 (n - 1) letters, however much
 * they contain: the minimum for which every node learns everything, if letters go one way at a time. Source
 * of the bound: F. Harary, A. Schwenk 1974, "The communication problem on graphs and digraphs".
 *
 * Rounds stay synchronized without a common clock, as all nodes hear from the hub at about the same time.
 * Then each node rests for `restMs` and sends what it has, so that all letters reach the hub together. The
 * hub waits for them slightly longer than their usual difference, and sends the result. A value waits for
 * half a round on average, and then takes two hops.
 *
 * Every letter of a round lists what its sender has, and nodes request what they lack. If the hub lacks
 * something that a node has, the node sends it a letter. A hub that does not answer is replaced (`Hub`).
 */
import type { NodeId } from '../../../core/ids.ts';
import { DelayEstimate } from '../../../gossip/reliable/delay-estimate.ts';
import { spansCover, type IdSpan } from '../../../gossip/reliable/id-spans.ts';
import type { StoredRumor } from '../../../gossip/reliable/store.ts';
import type { Node } from '../../node/node.ts';
import { LaggardDetector } from './laggards.ts';
import type { GossipBatch } from './letter.ts';
import type { GossipOutbox, RumorForwarder, GossipStrategy } from './way.ts';

interface RoundSettings {
  /**
   * The time from hearing the hub to the next letter to it. 0: nothing waits. A round takes two hops longer.
   */
  readonly pauseMs: number;
  /** How long the hub waits for the other letters of a round after the first. */
  readonly gatherMs: { readonly minMs: number; readonly maxMs: number };
  /** A hub that has not answered for this long is silent. */
  readonly hubTimeoutMs: number;
}

export function hubStrategy(settings: RoundSettings): GossipStrategy {
  return {
    settings: { syncMs: 4000 },
    sendsDigests: true,
    start: (node, outbox) => new HubRounds(node, outbox, settings),
  };
}

/** The next round begins at least this many rests after the last one, as timers may fire slightly early. */
const IN_STEP_PAUSES = 0.95;
/** A hub that gets no letters in step sends what it has after this many rests. */
const FALLBACK_PAUSES = 1.5;

class HubRounds implements RumorForwarder {
  readonly #node: Node;
  readonly #outbox: GossipOutbox;
  readonly #settings: RoundSettings;
  readonly #hub: HubSelector;
  readonly #laggards: LaggardDetector;
  /** How much later than the first one the letters of a round arrive. */
  readonly #lateness: DelayEstimate;
  /** The nodes whose letters will be answered when the hub sends the next result. */
  readonly #collected = new Set<NodeId>();
  /** Whether the letter being processed has to be forwarded. */
  #collecting = false;
  #hubBatchAt = -Infinity;
  #sentAt = -Infinity;
  #spreadAt = -Infinity;
  #roundBeganAt = -Infinity;
  #cancelSend: (() => void) | undefined;
  #nextSpread: { readonly at: number; readonly cancel: () => void } | undefined;
  #cancelHubTimeout: (() => void) | undefined;
  /** What this node had when it last sent a letter to the hub. */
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

  /** When this node sends what it has if no round brings more. */
  get #fallbackAt(): number {
    return this.#spreadAt + FALLBACK_PAUSES * this.#settings.pauseMs;
  }

  /** A node uses this one as the hub. */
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
   * Only a node that has everything in the last letter has answered it: the answer may be to an earlier
   * letter, while the last one was lost.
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

  /** @param afterMs The time from now until the hub is considered silent. */
  #awaitReply(afterMs = this.#settings.hubTimeoutMs): void {
    const { now: since } = this.#node;
    const hub = this.#hub.id;
    this.#cancelHubTimeout ??= this.#node.after(afterMs, () => {
      this.#cancelHubTimeout = undefined;
      if (this.#hubBatchAt <= since) return this.#replaceHub(hub, since);
      // The hub is alive. If nothing was sent for this long, the last letter was lost, and is sent again.
      const leftMs = this.#sentAt + this.#settings.hubTimeoutMs - this.#node.now;
      if (leftMs <= 0) this.#sendToHub();
      else this.#awaitReply(leftMs);
    });
  }

  /**
   * Letters to the old hub may be lost. The receivers of the next letter notice that, and request the
   * content.
   */
  #replaceHub(hub: NodeId, sentAt: number): void {
    this.#hub.markTimedOut(hub, sentAt);
    this.#outbox.discard(hub);
    this.#sendToHub();
  }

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
 * Decides which node is the hub: the first node in the list that this node does not consider silent, which
 * may be itself. Nodes need not agree: a node that is addressed as the hub forwards to all.
 *
 * No node is silent until the hub does not answer. Then all nodes are silent that have sent nothing since the
 * hub was asked. So a node that is cut off from the hub becomes its own hub, and sends to all others itself.
 * The nodes that receive this soon agree on the first node among them. A node that sends a message again is
 * no longer silent.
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

  /** A hub has not answered a request sent at this time. */
  markTimedOut(hub: NodeId, sentAt: number): void {
    this.#suspected.add(hub);
    for (const id of this.#ids) {
      if ((this.#lastSeenAt.get(id) ?? -Infinity) < sentAt) this.#suspected.add(id);
    }
  }
}
