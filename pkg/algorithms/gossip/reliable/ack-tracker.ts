/**
 * At the origin: which peers have not acknowledged which rumors, and when to request their acks.
 *
 * The origin requests acks only for a rumor that is old enough: at least `askMs` plus the control delay, and
 * three times as long as half of the acks usually take. It also waits until no new ack has come for a while, so
 * that a broadcast in progress is not disturbed. One request covers all acks that a peer owes. It is repeated
 * after `askMs`, then after twice that time, and so on up to `askMsMax`. Any ack from the peer resets this
 * backoff, and so does the peer's request for a rumor, as the reply may be lost. So losses are repaired soon,
 * and a hanging peer costs little. At most `asksMax` peers are asked at a time.
 *
 * Once acks were requested for a rumor, their delay is measured from the first request. Otherwise rumors that
 * arrive only after a request would delay the next request, and so on without end.
 *
 * Memory: one word for each pair of a stored rumor and a silent peer.
 */
import type { NodeId } from '../../../core/ids.ts';
import { rumorId, type RumorId, type RumorName } from '../rumor.ts';
import { RunningMedian } from './delays.ts';
import type { ReliableSettings } from './settings.ts';
import { getOrInsert } from '../../../core/maps.ts';

type ReceiptSettings = Pick<ReliableSettings, 'askMs' | 'askMsMax' | 'asksMax'>;

/** A rumor that some peers have not acknowledged. */
interface PendingRumor {
  readonly name: RumorName;
  missingAcks: number;
  readonly bornAt: number;
  /** When acks for this rumor were first requested. */
  requestedAt: number | undefined;
  /** When this many acks are missing, half of them have arrived. */
  readonly half: number;
  /** No acks for this rumor are requested before this time. */
  quietUntil: number;
}

/** A peer that has not acknowledged some rumors. */
interface SilentPeer {
  readonly unacked: Set<RumorId>;
  nextRequestAt: number;
  waitMs: number;
}

/** The share of `askMs` for which no acks are requested after a new ack. */
const QUIET_SHARE = 1 / 4;
/** A rumor is late after this many times the usual delay of half of its acks. */
const LATE_FACTOR = 3;

/** Which peer to ask about which rumors. */
interface AckRequest {
  readonly to: NodeId;
  readonly names: readonly RumorName[];
}

export class AckTracker {
  readonly #settings: ReceiptSettings;
  /** The usual time until half of the acks for a rumor have arrived. */
  readonly #halfAckedMs: RunningMedian;
  readonly #pending = new Map<RumorId, PendingRumor>();
  readonly #silentPeers = new Map<NodeId, SilentPeer>();

  constructor(settings: ReceiptSettings) {
    this.#settings = settings;
    const { askMs, askMsMax } = settings;
    this.#halfAckedMs = new RunningMedian({
      min: askMs / LATE_FACTOR,
      max: askMsMax / LATE_FACTOR,
    });
  }

  /** The number of rumors with missing acks. */
  get size(): number {
    return this.#pending.size;
  }

  /**
   * Begins to track a new rumor.
   * @param by The peers that have to acknowledge it, at least one. O(by).
   */
  expect(name: RumorName, by: readonly NodeId[], now: number): void {
    const id = rumorId(name);
    this.#pending.set(id, {
      name,
      missingAcks: by.length,
      bornAt: now,
      requestedAt: undefined,
      half: Math.floor(by.length / 2),
      quietUntil: now,
    });
    for (const peer of by) this.#silentPeer(peer).unacked.add(id);
  }

  /**
   * Records that a peer has a rumor.
   * @returns whether that is news, and whether all peers have the rumor now, in which case it is no longer
   *   tracked.
   */
  recordAck(
    id: RumorId,
    from: NodeId,
    now: number,
  ): { readonly news: boolean; readonly complete: boolean } {
    const { askMs } = this.#settings;
    const [pending, silent] = [this.#pending.get(id), this.#silentPeers.get(from)];
    if (pending === undefined || silent?.unacked.delete(id) !== true) {
      return { news: false, complete: false };
    }
    this.markAlive(from, now);
    if (silent.unacked.size === 0) this.#silentPeers.delete(from);
    pending.quietUntil = now + QUIET_SHARE * askMs;
    const complete = this.#countAck(id, pending);
    // One sample per rumor: the last acks of a broadcast are always late.
    if (pending.missingAcks === pending.half) {
      this.#halfAckedMs.sample(now - (pending.requestedAt ?? pending.bornAt));
    }
    return { news: true, complete };
  }

  /** Resets the backoff of a peer that has shown to be alive, so that its missing acks are requested again soon. */
  markAlive(from: NodeId, now: number): void {
    const { askMs } = this.#settings;
    const silent = this.#silentPeers.get(from);
    if (silent === undefined) return;
    silent.waitMs = askMs;
    silent.nextRequestAt = Math.min(silent.nextRequestAt, now + askMs);
  }

  /**
   * The requests that are due; they count as sent. O(rumors + peers).
   * @param ackDelayMs How long acks may be delayed by their senders.
   */
  takeDueRequests(now: number, ackDelayMs = 0): AckRequest[] {
    const { asksMax, askMsMax } = this.#settings;
    const requests: AckRequest[] = [];
    for (const [to, silent] of this.#silentPeers) {
      if (silent.nextRequestAt > now) continue;
      const names = this.#overdueRumors(silent, now, ackDelayMs);
      if (names.length === 0) continue;
      silent.nextRequestAt = now + silent.waitMs;
      silent.waitMs = Math.min(askMsMax, 2 * silent.waitMs);
      requests.push({ to, names });
      if (requests.length === asksMax) break;
    }
    return requests;
  }

  /** The earliest time for the next request; Infinity when no acks are missing. */
  quietUntil(ackDelayMs: number): number {
    for (const { bornAt } of this.#pending.values()) return bornAt + this.#ackTimeoutMs(ackDelayMs);
    return Infinity;
  }

  /** Gives up rumors that are no longer stored, as they could not be sent any more. */
  giveUp(isStored: (id: RumorId) => boolean): void {
    for (const id of this.#pending.keys()) {
      if (isStored(id)) continue;
      this.#pending.delete(id);
      for (const [peer, { unacked }] of this.#silentPeers) {
        if (unacked.delete(id) && unacked.size === 0) this.#silentPeers.delete(peer);
      }
    }
  }

  /**
   * Expects acks from the peers that joined, and no longer from those that left.
   * @returns the rumors that all participants have now.
   */
  changePeers(left: readonly NodeId[], joined: readonly NodeId[]): RumorId[] {
    for (const [id, pending] of this.#pending) {
      pending.missingAcks += joined.length;
      for (const peer of joined) this.#silentPeer(peer).unacked.add(id);
    }
    const complete: RumorId[] = [];
    for (const peer of left) {
      for (const id of this.#silentPeers.get(peer)?.unacked ?? []) {
        const pending = this.#pending.get(id);
        if (pending !== undefined && this.#countAck(id, pending)) complete.push(id);
      }
      this.#silentPeers.delete(peer);
    }
    return complete;
  }

  /** The rumors about which a peer is asked now. */
  #overdueRumors({ unacked }: SilentPeer, now: number, ackDelayMs: number): RumorName[] {
    const bornBy = now - this.#ackTimeoutMs(ackDelayMs);
    const names: RumorName[] = [];
    for (const id of unacked) {
      const pending = this.#pending.get(id);
      if (pending === undefined || pending.bornAt > bornBy) break;
      if (pending.quietUntil > now) continue;
      pending.requestedAt ??= now;
      names.push(pending.name);
    }
    return names;
  }

  /** How old a rumor must be before its acks are first requested. */
  #ackTimeoutMs(ackDelayMs: number): number {
    return Math.max(this.#settings.askMs + ackDelayMs, LATE_FACTOR * this.#halfAckedMs.estimate);
  }

  #silentPeer(peer: NodeId): SilentPeer {
    return getOrInsert(this.#silentPeers, peer, () => ({
      unacked: new Set<RumorId>(),
      nextRequestAt: 0,
      waitMs: this.#settings.askMs,
    }));
  }

  /**
   * Counts one missing ack as settled.
   * @returns whether it was the last.
   */
  #countAck(id: RumorId, pending: PendingRumor): boolean {
    pending.missingAcks -= 1;
    return pending.missingAcks === 0 && this.#pending.delete(id);
  }
}
