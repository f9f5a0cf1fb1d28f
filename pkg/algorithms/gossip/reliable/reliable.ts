/**
 * Reliable gossip, the protocol behind `gossip.send`. A rumor reaches every node that isn't partitioned from the
 * others, and the origin finds out once the rumor has reached them all.
 *
 * 1. Payloads are pushed along a per-root broadcast tree (`broadcast.ts`). If the root's fan-out covers every node, it
 *    sends the payload to every node directly. Large payloads are offered before they're sent.
 * 2. Each node announces its received rumors to a few random peers, and those peers request any rumors that they're
 *    missing (`repair.ts`).
 * 3. Each node acknowledges rumors to their origin, and the origin requests acks from silent nodes
 *    (`acknowledgement.ts`). In groups where every node broadcasts directly, most announcements and acks are
 *    piggybacked on payloads (`ControlDelay`).
 * 4. Each node periodically compares its stored rumors with a random peer's (`anti-entropy.ts`).
 *
 * Acks go straight to the origin, which has to handle one message per node. If acks were aggregated along the tree, a
 * node crash would lose the acks for a whole subtree.
 *
 * Any one of mechanisms 2, 3, and 4 is enough to get a rumor to every node. They differ in speed, cost, and which nodes
 * must be alive. Rumors older than the horizon are discarded (`store.ts`). Once a node has no rumors left, it runs no
 * timers and sends no messages.
 *
 * Rumors are delivered in no particular order, and a rumor is lost if its origin crashes before any node receives it.
 * Without `membership`, nothing tells the origin that a node has crashed, so it keeps waiting for that node's ack.
 */
import { invariant } from '../../../core/errors.ts';
import type { Millis, NodeId } from '../../../core/ids.ts';
import type { Json, JsonObject } from '../../../core/json.ts';
import { BACK, type Effect, type Event } from '../../../core/process.ts';
import {
  parsePeersCommand,
  parsePublishCommand,
  PEERS,
  PUBLISH,
  type Gossip,
  type GossipOptions,
} from '../gossip.ts';
import { payloadBytes, parseRumorId, rumorId, type RumorId, type ParsedRumorId } from '../rumor.ts';
import { Bookkeeping } from './bookkeeping.ts';
import { Acknowledgement } from './acknowledgement.ts';
import { AntiEntropy } from './anti-entropy.ts';
import { TreeBroadcast } from './broadcast.ts';
import { IDS_MAX, type IdSpan } from './id-spans.ts';
import type { ReliableMessage, ReliableRumorMessage } from './message.ts';
import { StepEffects } from './step-effects.ts';
import { ControlDelay } from './delays.ts';
import { PeerSet, type Overlay, type PeersChange } from './peers.ts';
import { Repair } from './repair.ts';
import { SeenIds } from './seen.ts';
import { RELIABLE_DEFAULTS, type ReliableSettings } from './settings.ts';
import type { RumorRoutes, ReliableContext } from './context.ts';
import { RumorStore, type StoredRumor } from './store.ts';

export { parseReliableMessage, type ReliableMessage } from './message.ts';

export interface ReliableOptions extends GossipOptions {
  /** The settings that differ from `RELIABLE_DEFAULTS`. */
  readonly settings?: Partial<ReliableSettings>;
  /** Fixed routes for payloads, to use instead of broadcast trees. */
  readonly routes?: RumorRoutes;
  /** Chooses the peers that a node contacts (by default, all). Useful if each pair of nodes needs a connection. */
  readonly overlay?: Overlay | undefined;
}

export class ReliableGossip implements Gossip<ReliableMessage> {
  readonly #context: ReliableContext;
  readonly #broadcast: TreeBroadcast;
  readonly #repair: Repair;
  readonly #acknowledgement: Acknowledgement;
  readonly #antiEntropy: AntiEntropy;
  readonly #bookkeeping: Bookkeeping;
  #published = 0;
  #delivered = 0;
  #duplicates = 0;

  constructor(options: ReliableOptions) {
    const settings = { ...RELIABLE_DEFAULTS, ...options.settings };
    invariant(
      settings.storeMax <= IDS_MAX,
      `storeMax must be at most ${IDS_MAX}, so that one digest can list the whole store`,
    );
    const context: ReliableContext = {
      origin: options.origin,
      settings,
      random: options.random,
      peers: new PeerSet(options, options.overlay),
      effects: new StepEffects(),
      controlDelay: new ControlDelay(settings),
      seen: new SeenIds(settings),
      store: new RumorStore(settings),
      routes: options.routes,
    };
    this.#context = context;
    this.#broadcast = new TreeBroadcast(context);
    this.#repair = new Repair(context, this.#broadcast);
    this.#acknowledgement = new Acknowledgement(context, this.#repair);
    this.#antiEntropy = new AntiEntropy(context, this.#repair);
    this.#bookkeeping = new Bookkeeping(context, {
      broadcast: this.#broadcast,
      repair: this.#repair,
      acknowledgement: this.#acknowledgement,
      antiEntropy: this.#antiEntropy,
    });
  }

  step(event: Event<ReliableMessage>, now: Millis): readonly Effect<ReliableMessage>[] {
    const { effects } = this.#context;
    effects.begin(now);
    // Finish any queued bookkeeping first, unless the event is a rumor. Rumors are frequent and don't depend on it.
    if (event.kind !== 'message' || event.body.kind !== 'rumor') this.#bookkeeping.flush();
    switch (event.kind) {
      case 'start':
        break;
      case 'message':
        this.#receive(event.from, event.body);
        break;
      case 'timer':
        this.#onTimer(event.timer);
        break;
      case 'command':
        this.#handleCommand(event.name, event.args);
        break;
    }
    return effects.take();
  }

  payloadOf(id: RumorId): Json | undefined {
    return this.#bookkeeping.find(id)?.payload;
  }

  bornAt(id: RumorId): number | undefined {
    return this.#bookkeeping.find(id)?.bornAt;
  }

  /** All rumors that this node has received or started. */
  get digest(): readonly IdSpan[] {
    const { origin, seen } = this.#context;
    const own = this.#published === 0 ? [] : [{ origin, runs: [1, this.#published] }];
    return [...own, ...seen.spans()];
  }

  /**
   * Called after the host has piggybacked `digest` on its own messages. Receivers can use that digest to find the
   * rumors that they're missing, so we skip the next anti-entropy comparison.
   */
  onDigestSent(now: Millis): void {
    this.#antiEntropy.postpone(now);
  }

  view(): JsonObject {
    return {
      delivered: this.#delivered,
      duplicates: this.#duplicates,
      grafts: this.#repair.grafts,
      prunes: this.#broadcast.prunes,
      missing: this.#repair.missing,
      pending: this.#acknowledgement.pending,
      stored: this.#context.store.size,
    };
  }

  #handleCommand(name: string, args: Json): void {
    if (name === PUBLISH) this.#publish(parsePublishCommand(args));
    if (name === PEERS) this.#onPeersChange(this.#context.peers.change(parsePeersCommand(args)));
    if (name === BACK) this.#onPeersChange(this.#context.peers.join(args));
  }

  #receive(from: NodeId, message: ReliableMessage): void {
    switch (message.kind) {
      case 'rumor':
        return this.#receiveRumor(from, message);
      case 'offer':
        return this.#receiveOffer(from, message.id, message.bytes);
      case 'ihave':
        return this.#bookkeeping.receiveIds(from, message.ids);
      case 'graft':
        this.#acknowledgement.markAlive(from);
        return this.#repair.receiveGraft(from, message.ids, message.adopt);
      case 'prune':
        return this.#broadcast.removeChild(message.origin, from);
      case 'ack':
        return this.#acknowledgement.receiveAck(from, message.ids);
      case 'ask':
        return this.#acknowledgement.receiveAckRequest(from, message.ids);
      case 'sync':
        return this.#antiEntropy.receiveChecksum(from, message);
      case 'digest':
        return this.#antiEntropy.receiveDigest(from, message.ids);
    }
  }

  #onTimer(timer: string): void {
    switch (this.#context.effects.onTimer(timer)) {
      case 'lazy':
        return this.#repair.announce();
      case 'graft':
        return this.#repair.sendGrafts();
      case 'ack':
        return this.#acknowledgement.flushAcks();
      case 'ask':
        return this.#acknowledgement.requestAcks();
      case 'sync':
        return this.#antiEntropy.sendChecksum();
      case undefined:
        return undefined;
    }
  }

  #publish(payload: Json): void {
    const { origin, effects, peers, routes, settings } = this.#context;
    this.#published += 1;
    const name = { origin, counter: this.#published };
    const id = rumorId(name);
    const bytes = payloadBytes(payload);
    const root = peers.self;
    // Send the rumor directly to every node if the fan-out allows it, unless fixed routes determine the receivers.
    const direct = peers.reachesAll && routes === undefined;
    const rumor = { id, name, root, direct, hops: 0, payload, bytes, bornAt: effects.now };
    const has = direct && bytes <= settings.eagerBytesMax ? this.#repair.takeUnannounced() : [];
    const told = this.#broadcast.childrenOf(rumor);
    effects.emit({ kind: 'publish', id, bytes, told });
    this.#broadcast.push(rumor, undefined, has);
    this.#bookkeeping.enqueue({ rumor, at: effects.now, pushed: false, has: [] });
    if (told.length === 0) this.#bookkeeping.flush();
  }

  #receiveRumor(from: NodeId, message: ReliableRumorMessage): void {
    const { origin, effects, seen } = this.#context;
    const name = parseRumorId(message.id);
    if (name === undefined) return;
    if (name.origin !== origin && seen.add(name, effects.now)) {
      this.#deliver(from, name, message);
    } else {
      this.#bookkeeping.flush();
      this.#duplicates += 1;
      if (message.pushed) this.#onDuplicatePush(from, name.origin, message);
      this.#bookkeeping.receiveIds(from, message.has);
    }
  }

  #deliver(from: NodeId, name: ParsedRumorId, message: ReliableRumorMessage): void {
    const { id, root, direct, payload, ageMs, pushed, has } = message;
    const { effects } = this.#context;
    const [hops, bytes, bornAt] = [message.hops + 1, payloadBytes(payload), effects.now - ageMs];
    const rumor: StoredRumor = { id, name, root, direct, hops, payload, bytes, bornAt };
    this.#delivered += 1;
    effects.emit({ kind: 'deliver', id, from, hops });
    this.#bookkeeping.enqueue({ rumor, from, at: effects.now, pushed, has });
  }

  #onDuplicatePush(from: NodeId, origin: string, { id, direct }: ReliableRumorMessage): void {
    this.#repair.recordLatePush(id);
    if (!direct) this.#broadcast.onDuplicatePush(origin, from);
  }

  #receiveOffer(from: NodeId, id: RumorId, bytes: number): void {
    const name = parseRumorId(id);
    if (name !== undefined) this.#repair.receiveOffer(from, [name], bytes);
  }

  #onPeersChange({ left, joined }: PeersChange): void {
    this.#broadcast.dropDepartedPeers();
    this.#repair.dropDepartedPeers();
    this.#acknowledgement.changePeers(left, joined);
  }
}
