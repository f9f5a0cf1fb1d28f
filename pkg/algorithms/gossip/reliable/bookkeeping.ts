/**
 * Does the bookkeeping for a rumor that has been forwarded or delivered: stores it, schedules announcements and acks,
 * and processes any piggybacked IDs.
 *
 * If this node forwards the rumor, the bookkeeping happens immediately. If the root sends the rumor directly to every
 * node, nothing depends on the bookkeeping, so we batch it. Batching is faster because a mostly idle process has cold
 * CPU caches. In a test with 10 processes, the first rumor in a batch of eight took 85 us, and the rest 10 us each.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { RumorId } from '../rumor.ts';
import type { Acknowledgement } from './acknowledgement.ts';
import type { AntiEntropy } from './anti-entropy.ts';
import type { TreeBroadcast } from './broadcast.ts';
import type { IdSpan } from './id-spans.ts';
import type { Repair } from './repair.ts';
import type { ReliableContext } from './context.ts';
import type { StoredRumor } from './store.ts';

const BATCH_MAX = 8;

/** A new rumor, and how it arrived. */
interface Arrival {
  readonly rumor: StoredRumor;
  /** The sender. Omitted if this node published the rumor. */
  readonly from?: NodeId;
  /** When the rumor arrived or started. */
  readonly at: number;
  /** Whether the rumor arrived without being requested. */
  readonly pushed: boolean;
  /** The other rumors that the sender has. */
  readonly has: readonly IdSpan[];
}

/** The parts of the protocol that are notified of new rumors. */
interface Parts {
  readonly broadcast: TreeBroadcast;
  readonly repair: Repair;
  readonly acknowledgement: Acknowledgement;
  readonly antiEntropy: AntiEntropy;
}

export class Bookkeeping {
  readonly #context: ReliableContext;
  readonly #parts: Parts;
  /** Rumors still to be processed, in order of arrival. */
  #waiting: Arrival[] = [];

  constructor(context: ReliableContext, parts: Parts) {
    this.#context = context;
    this.#parts = parts;
  }

  /** Queues a rumor. It's processed by the next call to `flush` or, at the latest, when the `lazy` timer fires. */
  enqueue(arrival: Arrival): void {
    this.#waiting.push(arrival);
    if (arrival.rumor.direct && this.#waiting.length < BATCH_MAX) {
      this.#parts.repair.scheduleAnnouncement(true);
    } else {
      this.flush();
    }
  }

  /** Processes all queued rumors. Call this before any step that depends on the bookkeeping being up to date. */
  flush(): void {
    if (this.#waiting.length === 0) return;
    const arrivals = this.#waiting;
    this.#waiting = [];
    for (const arrival of arrivals) this.#process(arrival);
  }

  /** Looks up a rumor that is stored or queued. */
  find(id: RumorId): StoredRumor | undefined {
    const waiting = this.#waiting.find(({ rumor }) => rumor.id === id);
    return waiting?.rumor ?? this.#context.store.get(id);
  }

  /** Processes a peer's list of IDs. IDs that this node published count as acks, and other IDs as announcements. */
  receiveIds(from: NodeId, ids: readonly IdSpan[]): void {
    if (ids.length === 0) return;
    this.#parts.repair.receiveAnnouncement(from, ids);
    this.#parts.acknowledgement.receiveAck(from, ids);
  }

  #process({ rumor, from, at, pushed, has }: Arrival): void {
    const { controlDelay, store } = this.#context;
    const { broadcast, repair, acknowledgement, antiEntropy } = this.#parts;
    controlDelay.countRumor(at);
    store.add(rumor);
    repair.queueAnnouncement(rumor);
    antiEntropy.schedule();
    if (from === undefined) {
      acknowledgement.expectAcks(rumor);
      return;
    }
    repair.recordArrival(rumor, from, at);
    if (pushed && !rumor.direct) broadcast.onFreshPush(rumor, from);
    broadcast.push(rumor, from);
    acknowledgement.queueAck(rumor, from);
    this.receiveIds(from, has);
  }
}
