/**
 * Tracks which peers haven't acknowledged the origin's rumors, and decides when to request their acks.
 *
 * The origin only requests acks once a rumor is old enough: at least `askMs` plus the time that peers may delay acks,
 * and at least three times the typical time for half of the acks to arrive. The origin also waits for a lull in
 * incoming acks, to avoid interfering with a broadcast in progress. A single request covers all of a peer's outstanding
 * acks, and is retried with exponential backoff from `askMs` up to `askMsMax`. The backoff resets when the peer sends
 * any ack. It also resets when the peer requests a rumor, because the response could be lost. This policy repairs
 * losses quickly while keeping the cost of a hung peer low. At most `asksMax` peers are contacted at a time.
 *
 * Once a rumor's acks have been requested, their delay is measured from the first request. Measuring from publication
 * would include the timeout itself for peers that missed the rumor, so the timeout would keep growing.
 *
 * Uses one word of memory for each (stored rumor, silent peer) pair.
 */
import type { NodeId } from '../../../core/ids.ts';
import { rumorId, type RumorId, type ParsedRumorId } from '../rumor.ts';
import { RunningMedian } from './delays.ts';
import type { ReliableSettings } from './settings.ts';
import { getOrInsert } from '../../../core/maps.ts';

type AckSettings = Pick<ReliableSettings, 'askMs' | 'askMsMax' | 'asksMax'>;

/** A rumor that some peers have not acknowledged. */
interface PendingRumor {
  readonly name: ParsedRumorId;
  missingAcks: number;
  readonly bornAt: number;
  /** When acks for this rumor were first requested. */
  requestedAt: number | undefined;
  /** The value of `missingAcks` at which half of the acks have arrived. */
  readonly half: number;
  /** Don't request acks for this rumor before this time. */
  quietUntil: number;
}

/** A peer that has not acknowledged some rumors. */
interface SilentPeer {
  readonly unacked: Set<RumorId>;
  nextRequestAt: number;
  waitMs: number;
}

/** After each new ack, hold off on requests for this fraction of `askMs`. */
const QUIET_SHARE = 1 / 4;
/** Acks are overdue after this multiple of the typical time that it takes for half of a rumor's acks to arrive. */
const LATE_FACTOR = 3;

interface AckRequest {
  readonly to: NodeId;
  readonly names: readonly ParsedRumorId[];
}

export class AckTracker {
  readonly #settings: AckSettings;
  /** The typical time for half of a rumor's acks to arrive. */
  readonly #halfAckedMs: RunningMedian;
  readonly #pending = new Map<RumorId, PendingRumor>();
  readonly #silentPeers = new Map<NodeId, SilentPeer>();

  constructor(settings: AckSettings) {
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
   * Starts tracking a new rumor. Takes time linear in the number of peers.
   * @param by The peers that must acknowledge it. Must not be empty.
   */
  expect(name: ParsedRumorId, by: readonly NodeId[], now: number): void {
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
   * Records that a peer has a rumor, and stops tracking the rumor once every peer has it.
   * @returns whether the ack was new, and whether every peer now has the rumor.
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
    // Sample the delay only when half of the acks have arrived, because the last acks of a broadcast are always slow.
    if (pending.missingAcks === pending.half) {
      this.#halfAckedMs.sample(now - (pending.requestedAt ?? pending.bornAt));
    }
    return { news: true, complete };
  }

  /** Resets the backoff for a peer that is known to be alive, so that its missing acks are requested again soon. */
  markAlive(from: NodeId, now: number): void {
    const { askMs } = this.#settings;
    const silent = this.#silentPeers.get(from);
    if (silent === undefined) return;
    silent.waitMs = askMs;
    silent.nextRequestAt = Math.min(silent.nextRequestAt, now + askMs);
  }

  /**
   * Returns the requests that are due and marks them as sent. O(rumors + peers).
   * @param ackDelayMs How long peers are allowed to delay their acks.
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

  /** Returns the earliest time for the next request, or Infinity if no acks are missing. */
  quietUntil(ackDelayMs: number): number {
    for (const { bornAt } of this.#pending.values()) return bornAt + this.#ackTimeoutMs(ackDelayMs);
    return Infinity;
  }

  /** Stops tracking rumors that are no longer stored, because they can't be resent. */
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
   * Starts expecting acks from peers that joined, and stops expecting them from peers that left.
   * @returns the rumors that every participant now has.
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

  /** Returns the rumors for which this peer's acks should be requested now. */
  #overdueRumors({ unacked }: SilentPeer, now: number, ackDelayMs: number): ParsedRumorId[] {
    const bornBy = now - this.#ackTimeoutMs(ackDelayMs);
    const names: ParsedRumorId[] = [];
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

  /** Decrements a rumor's count of missing acks, and returns whether that was the last one. */
  #countAck(id: RumorId, pending: PendingRumor): boolean {
    pending.missingAcks -= 1;
    return pending.missingAcks === 0 && this.#pending.delete(id);
  }
}
