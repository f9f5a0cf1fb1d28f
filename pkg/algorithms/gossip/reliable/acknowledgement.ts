/**
 * Sends and collects acknowledgments. As a receiver, this node acknowledges rumors to their origins. As an origin, it
 * tracks which peers have its rumors, requests acks from silent peers, and reports when a rumor has reached every node.
 *
 * A node only acknowledges rumors that it has stored. It isn't enough for an ID to be marked as seen, because a rumor
 * is only complete once every node has actually delivered it.
 */
import type { NodeId } from '../../../core/ids.ts';
import { rumorId, type RumorId, type ParsedRumorId } from '../rumor.ts';
import { IDS_MAX, namesIn, spansOf, type IdSpan } from './id-spans.ts';
import { AckTracker } from './ack-tracker.ts';
import type { Repair } from './repair.ts';
import type { ReliableContext } from './context.ts';
import type { StoredRumor } from './store.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** How many times per `askMs` the origin checks for overdue acks. */
const CHECKS_PER_ASK = 4;

export class Acknowledgement {
  readonly #context: ReliableContext;
  readonly #repair: Repair;
  readonly #tracker: AckTracker;
  /** Acks that are waiting for the `ack` timer, grouped by root (the node that published the rumor). */
  readonly #queuedAcks = new Map<NodeId, ParsedRumorId[]>();

  constructor(context: ReliableContext, repair: Repair) {
    this.#context = context;
    this.#repair = repair;
    this.#tracker = new AckTracker(context.settings);
  }

  /** The number of this node's rumors that some node has not acknowledged. */
  get pending(): number {
    return this.#tracker.size;
  }

  /** Starts waiting for every peer to acknowledge a rumor that this node published. O(n). */
  expectAcks({ id, name, bornAt }: StoredRumor): void {
    const { peers, settings } = this.#context;
    if (!settings.receipts) return;
    const others = peers.others();
    if (others.length === 0) {
      this.#reportComplete(id);
    } else {
      this.#tracker.expect(name, others, bornAt);
      this.#scheduleAckRequests();
    }
  }

  /**
   * Queues an ack to the node that published a rumor (its root). If the root sent the rumor directly to every node, our
   * announcement doubles as the ack. If the root is neither a known participant nor the sender, the root's ID could be
   * forged, so we don't send an ack until the root requests one.
   */
  queueAck({ name, root, direct }: StoredRumor, from: NodeId): void {
    const { effects, peers, settings } = this.#context;
    if (!settings.receipts || root === peers.self) return;
    if (peers.has(root) ? direct : root !== from) return;
    getOrInsert(this.#queuedAcks, root, () => []).push(name);
    effects.wakeAfter('ack', settings.ackMs);
  }

  /** Sends the queued acks. Called when the `ack` timer fires. */
  flushAcks(): void {
    for (const [root, names] of this.#queuedAcks) this.#sendAck(root, names);
    this.#queuedAcks.clear();
  }

  /** Records that a peer has these rumors. Ignores IDs from other origins. */
  receiveAck(from: NodeId, ids: readonly IdSpan[]): void {
    const { effects, origin, settings } = this.#context;
    // If acks are disabled, return before iterating over the IDs, because the list can then be too long to process.
    if (!settings.receipts) return;
    const own = ids.find((span) => span.origin === origin);
    if (own === undefined) return;
    for (const name of namesIn([own])) {
      const id = rumorId(name);
      const { news, complete } = this.#tracker.recordAck(id, from, effects.now);
      if (news) effects.emit({ kind: 'acked', id, from, fresh: true });
      if (complete) this.#reportComplete(id);
    }
  }

  /** Called when a peer requests rumors, which shows that the peer is alive. */
  markAlive(from: NodeId): void {
    this.#tracker.markAlive(from, this.#context.effects.now);
  }

  /** Requests overdue acks. Called when the `ask` timer fires. */
  requestAcks(): void {
    const { effects, store } = this.#context;
    this.#tracker.giveUp((id) => store.get(id) !== undefined);
    for (const { to, names } of this.#tracker.takeDueRequests(effects.now, this.#ackDelayMs)) {
      effects.send(to, { kind: 'ask', ids: spansOf(names) });
    }
    this.#scheduleAckRequests();
  }

  /** Handles an origin's request for acks. Acknowledges the stored rumors, and requests any that this node lacks. */
  receiveAckRequest(by: NodeId, ids: readonly IdSpan[]): void {
    const { store } = this.#context;
    const [stored, lacking]: [ParsedRumorId[], ParsedRumorId[]] = [[], []];
    for (const name of namesIn(ids)) {
      (store.get(rumorId(name)) === undefined ? lacking : stored).push(name);
    }
    stored.push(...(this.#queuedAcks.get(by) ?? []));
    this.#queuedAcks.delete(by);
    if (stored.length > 0) this.#sendAck(by, stored);
    this.#repair.receiveOffer(by, lacking);
  }

  /** Starts expecting acks from peers that joined, and stops expecting them from peers that left. */
  changePeers(left: readonly NodeId[], joined: readonly NodeId[]): void {
    for (const id of this.#tracker.changePeers(left, joined)) this.#reportComplete(id);
  }

  /** Sends an ack. It lists only the latest `IDS_MAX` IDs, which is the most that fit in one message. */
  #sendAck(to: NodeId, names: readonly ParsedRumorId[]): void {
    this.#context.effects.send(to, { kind: 'ack', ids: spansOf(names.slice(-IDS_MAX)) });
  }

  #scheduleAckRequests(): void {
    const { effects, settings } = this.#context;
    const quietUntil = this.#tracker.quietUntil(this.#ackDelayMs);
    if (quietUntil === Infinity) return;
    effects.wakeAt('ask', Math.max(quietUntil, effects.now + settings.askMs / CHECKS_PER_ASK));
  }

  /** How long peers are allowed to delay their acks for this node's rumors. */
  get #ackDelayMs(): number {
    const { effects, controlDelay, peers } = this.#context;
    return peers.reachesAll ? controlDelay.waitMs(effects.now, peers.size) : 0;
  }

  #reportComplete(id: RumorId): void {
    const { effects, peers } = this.#context;
    effects.emit({ kind: 'complete', id, nodes: peers.size });
  }
}
