/**
 * Repairs gaps in the broadcast by announcing received rumors, requesting missing ones, and responding to requests.
 *
 * Each announcement goes to a new set of random peers, so a node that isn't in a root's tree still hears about that
 * root's rumors. Requesting one of those rumors (a graft) gives the node a parent in the tree.
 */
import type { NodeId } from '../../../core/ids.ts';
import { rumorId, type RumorId, type ParsedRumorId } from '../rumor.ts';
import type { TreeBroadcast } from './broadcast.ts';
import { IDS_MAX, namesIn, spansOf, type IdSpan } from './id-spans.ts';
import { MissingRumors, type Announcement } from './missing.ts';
import type { ReliableContext } from './context.ts';
import type { StoredRumor } from './store.ts';

/** Timeouts for large payloads grow by 1 ms for every `BYTES_PER_MS` bytes, assuming a bandwidth of 10 MB/s. */
const BYTES_PER_MS = 10_000;

export class Repair {
  readonly #context: ReliableContext;
  readonly #broadcast: TreeBroadcast;
  readonly #missing: MissingRumors;
  /** The rumors received since the last announcement. */
  #unannounced: ParsedRumorId[] = [];
  /** The publishers of any direct rumors in `#unannounced`. They get the next announcement, which acts as an ack. */
  readonly #roots = new Set<NodeId>();
  /** The number of payloads requested. */
  grafts = 0;

  constructor(context: ReliableContext, broadcast: TreeBroadcast) {
    this.#context = context;
    this.#broadcast = broadcast;
    this.#missing = new MissingRumors(context.settings);
  }

  /** The number of rumors that peers have announced but this node hasn't received. */
  get missing(): number {
    return this.#missing.size;
  }

  recordArrival({ id }: StoredRumor, from: NodeId, at: number): void {
    this.#missing.recordArrival(id, from, at);
  }

  /** Adds a new rumor to the next announcement. */
  queueAnnouncement({ name, root, direct }: StoredRumor): void {
    const { peers, settings } = this.#context;
    const notifyRoot = direct && settings.receipts && peers.has(root);
    if (settings.lazyPeers === 0 && !notifyRoot) return;
    this.#unannounced.push(name);
    if (notifyRoot) this.#roots.add(root);
    this.scheduleAnnouncement(direct);
  }

  /**
   * Sets the `lazy` timer for the next announcement.
   * @param direct Whether the announcement only covers direct rumors, in which case no other node is waiting for it.
   */
  scheduleAnnouncement(direct: boolean): void {
    const { effects, controlDelay, peers, settings } = this.#context;
    // If an announcement is already scheduled, a direct rumor doesn't move it earlier.
    if (direct && effects.isSet('lazy')) return;
    const { ackMs, lazyMs } = settings;
    effects.wakeAfter(
      'lazy',
      direct ? Math.max(ackMs, controlDelay.waitMs(effects.now, peers.size)) : lazyMs,
    );
  }

  /** Removes and returns the IDs waiting to be announced. The caller must send them, alone or with a payload. */
  takeUnannounced(): readonly IdSpan[] {
    const { effects, settings } = this.#context;
    // Announce only the latest `storeMax` rumors, because older rumors are no longer stored.
    const fresh = this.#unannounced.slice(-settings.storeMax);
    this.#unannounced = [];
    this.#roots.clear();
    effects.cancel('lazy');
    return spansOf(fresh);
  }

  /** Records the push of a rumor that this node already has. */
  recordLatePush(id: RumorId): void {
    this.#missing.recordLatePush(id, this.#context.effects.now);
  }

  /** Records which of the announced rumors this node is missing. Their payloads might already be in flight. */
  receiveAnnouncement(by: NodeId, ids: readonly IdSpan[]): void {
    const { origin, seen } = this.#context;
    let left = IDS_MAX;
    for (const span of ids) {
      if (span.origin === origin || seen.hasAllUpTo(span)) continue;
      for (const name of seen.unseenIn(span)) {
        if (left-- === 0) return;
        this.#markMissing(name, { by, offered: false, slackMs: 0 });
      }
    }
  }

  /** Requests offered rumors immediately, because the peer won't send them otherwise. */
  receiveOffer(by: NodeId, names: Iterable<ParsedRumorId>, bytes = 0): void {
    const slackMs = bytes / BYTES_PER_MS;
    for (const name of names) this.#markMissing(name, { by, offered: true, slackMs });
    this.sendGrafts();
  }

  /** Sends `ihave` to random peers and to the roots of direct rumors. Called when the `lazy` timer fires. */
  announce(): void {
    const { effects, peers, settings } = this.#context;
    const to = new Set([...this.#roots, ...peers.draw(settings.lazyPeers)]);
    const message = { kind: 'ihave', ids: this.takeUnannounced() } as const;
    if (message.ids.length === 0) return;
    for (const peer of to) effects.send(peer, message);
  }

  /** Sends all requests that are due. Called when the `graft` timer fires. */
  sendGrafts(): void {
    const { effects } = this.#context;
    for (const { to, names, adopt } of this.#missing.takeDueRequests(effects.now)) {
      this.grafts += names.length;
      if (adopt) for (const { origin } of names) this.#broadcast.onGraftSent(origin, to);
      effects.send(to, { kind: 'graft', ids: spansOf(names), adopt });
    }
    if (this.#missing.size > 0) effects.wakeAt('graft', this.#missing.dueAt);
  }

  /** Sends the requested rumors, up to `graftsMax` and `answerBytesMax`. With `adopt`, the peer becomes a child. */
  receiveGraft(peer: NodeId, ids: readonly IdSpan[], adopt: boolean): void {
    const { effects, routes, store, settings } = this.#context;
    let [left, bytesLeft] = [settings.graftsMax, settings.answerBytesMax];
    for (const name of namesIn(ids)) {
      const rumor = store.get(rumorId(name));
      if (rumor === undefined) continue;
      if (left === 0 || bytesLeft <= 0) return;
      left -= 1;
      bytesLeft -= rumor.bytes;
      // Don't add the peer as a child if routes are fixed or the rumor is direct. Neither case uses a tree, and a
      // direct rumor's root will send its next rumor straight to this peer.
      const child = adopt && routes === undefined && !rumor.direct;
      if (child) this.#broadcast.addChild(rumor, peer);
      effects.send(peer, this.#broadcast.rumorMessage(rumor, child));
    }
  }

  /** Removes the peers that are no longer participants. */
  dropDepartedPeers(): void {
    this.#missing.retainPeers((id) => this.#context.peers.has(id));
  }

  #markMissing(name: ParsedRumorId, announcement: Announcement): void {
    const { effects, origin, seen } = this.#context;
    if (name.origin === origin || seen.has(name, effects.now)) return;
    effects.wakeAt('graft', this.#missing.recordAnnouncement(name, announcement, effects.now));
  }
}
