/** Tracks the rumors published by this node that are still waiting for responses from the group. */
import type { NodeId } from '../../core/ids.ts';
import type { RumorId } from '../../algorithms/gossip/rumor.ts';
import type { ResponseCollector } from './answer-collector.ts';

export interface PendingRumor {
  readonly gid: string;
  /** Responses from the nodes that this node sent the rumor to directly. */
  readonly direct: ResponseCollector;
  /** Responses from all nodes. Undefined if the protocol doesn't send receipts to the origin. */
  readonly all: ResponseCollector | undefined;
}

/** The maximum number of pending rumors. When it's exceeded, the oldest one fails. */
const PENDING_MAX = 4096;

export class PendingRumors {
  readonly #pending = new Map<RumorId, PendingRumor>();

  add(id: RumorId, rumor: PendingRumor): void {
    this.#pending.set(id, rumor);
    for (const [oldest, { direct, all }] of this.#pending) {
      if (this.#pending.size <= PENDING_MAX) break;
      this.#pending.delete(oldest);
      for (const answers of [direct, all]) {
        answers?.failAll(
          'ERR_TIMEOUT',
          `Stopped waiting for a response because ${PENDING_MAX} newer rumors are pending.`,
        );
      }
    }
    this.#dropIfSettled(id, rumor);
  }

  /** The earliest deadline, or Infinity if no rumors are pending. O(size). */
  get nextDeadline(): number {
    let next = Infinity;
    for (const { direct, all } of this.#pending.values()) {
      next = Math.min(next, direct.deadline, all?.deadline ?? Infinity);
    }
    return next;
  }

  acked(id: RumorId, from: NodeId, fresh: boolean): void {
    const rumor = this.#pending.get(id);
    if (rumor === undefined) return;
    rumor.direct.accept(from, { fresh });
    rumor.all?.accept(from, true);
    this.#dropIfSettled(id, rumor);
  }

  /** Records that a peer received the rumor but failed to run it. */
  failed(id: RumorId, from: NodeId, error: Error): void {
    const rumor = this.#pending.get(id);
    if (rumor === undefined) return;
    rumor.direct.reject(from, error);
    rumor.all?.reject(from, error);
    this.#dropIfSettled(id, rumor);
  }

  /**
   * Records that a peer is unreachable.
   * @param isFinal Whether to also stop waiting for the peer's delivery receipt. Pass true if failure detection is
   *   disabled, because the peer would otherwise never be declared dead and the wait would continue.
   */
  peerLost(peer: NodeId, reason: string, isFinal: boolean): void {
    this.#forEach(({ direct, all }) => {
      direct.fail(peer, 'ERR_UNREACHABLE', reason);
      if (isFinal) all?.fail(peer, 'ERR_UNREACHABLE', reason);
    });
  }

  peerRenamed(from: NodeId, to: NodeId | undefined): void {
    this.#forEach(({ direct, all }) => {
      direct.rename(from, to);
      all?.rename(from, to);
    });
  }

  peerLeft(gid: string, peer: NodeId): void {
    this.#forEach((rumor) => {
      if (rumor.gid !== gid) return;
      for (const answers of [rumor.direct, rumor.all]) {
        answers?.fail(peer, 'ERR_LEFT', `The node is no longer in group "${gid}".`);
      }
    });
  }

  peerJoined(gid: string, peer: NodeId, sid: string): void {
    this.#forEach((rumor) => {
      if (rumor.gid === gid) rumor.all?.expect(peer, sid);
    });
  }

  expire(now: number): void {
    this.#forEach(({ direct, all }) => {
      direct.expire(now);
      all?.expire(now);
    });
  }

  stopped(): void {
    this.#forEach(({ direct, all }) => {
      for (const answers of [direct, all])
        answers?.failAll('ERR_STOPPED', 'The sender has stopped.');
    });
  }

  #forEach(visit: (rumor: PendingRumor) => void): void {
    for (const [id, rumor] of this.#pending) {
      visit(rumor);
      this.#dropIfSettled(id, rumor);
    }
  }

  #dropIfSettled(id: RumorId, { direct, all }: PendingRumor): void {
    if (direct.settled && all?.settled !== false) this.#pending.delete(id);
  }
}
