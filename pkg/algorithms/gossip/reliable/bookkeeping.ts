/**
 * The bookkeeping after a rumor was passed on or delivered: stores it, schedules announcements and acks, and
 * processes the ids that came with it.
 *
 * For a rumor that this node passes on, this happens at once. If the root sends the rumor to all nodes itself,
 * no node waits for the bookkeeping, so it is done in batches. The caches of a mostly idle process are cold: the
 * first of eight rumors takes as long as all others together (85 and 10 us, measured with 10 processes).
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

/** At most this many rumors are processed together. */
const BATCH_MAX = 8;

/** A new rumor, and how it arrived. */
interface Arrival {
  readonly rumor: StoredRumor;
  /** The sender; absent for a rumor that starts at this node. */
  readonly from?: NodeId;
  /** When the rumor arrived or started. */
  readonly at: number;
  /** Whether the rumor came without being requested. */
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

  /** Processes a rumor at the latest when the timer `lazy` fires, or with the next call of `flush`. */
  enqueue(arrival: Arrival): void {
    this.#waiting.push(arrival);
    if (arrival.rumor.direct && this.#waiting.length < BATCH_MAX) {
      this.#parts.repair.scheduleAnnouncement(true);
    } else {
      this.flush();
    }
  }

  /** Processes all waiting rumors, as the next step may need them. */
  flush(): void {
    if (this.#waiting.length === 0) return;
    const arrivals = this.#waiting;
    this.#waiting = [];
    for (const arrival of arrivals) this.#process(arrival);
  }

  /** A rumor that is stored, or will be. */
  find(id: RumorId): StoredRumor | undefined {
    const waiting = this.#waiting.find(({ rumor }) => rumor.id === id);
    return waiting?.rumor ?? this.#context.store.get(id);
  }

  /** Processes the ids that a peer has: they announce other nodes' rumors, and acknowledge this node's own. */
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
