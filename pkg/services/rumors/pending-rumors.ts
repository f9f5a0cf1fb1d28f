/**
 * The rumors that this node has started and whose senders still wait for answers: from the direct receivers, and
 * from all nodes of the group.
 */
import type { NodeId } from '../../core/ids.ts';
import type { RumorId } from '../../algorithms/gossip/rumor.ts';
import type { AnswerCollector } from './answer-collector.ts';

export interface PendingRumor {
  readonly gid: string;
  /** The answers of the nodes to which the origin sent the rumor directly. */
  readonly direct: AnswerCollector;
  /** The answers of all nodes. Absent in a mode in which the origin does not get them. */
  readonly all: AnswerCollector | undefined;
}

/** The most senders that wait. Beyond that, the one that has waited longest gets an error. */
const PENDING_MAX = 4096;

export class PendingRumors {
  readonly #pending = new Map<RumorId, PendingRumor>();

  add(id: RumorId, rumor: PendingRumor): void {
    this.#pending.set(id, rumor);
    for (const [oldest, { direct, all }] of this.#pending) {
      if (this.#pending.size <= PENDING_MAX) break;
      this.#pending.delete(oldest);
      for (const answers of [direct, all]) {
        answers?.failAll('ERR_TIMEOUT', `${PENDING_MAX} later rumors of this node wait as well`);
      }
    }
    this.#dropIfSettled(id, rumor);
  }

  /** The first deadline; Infinity when no sender waits. O(size). */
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

  /** A peer has the rumor, but failed to run it. */
  failed(id: RumorId, from: NodeId, error: Error): void {
    const rumor = this.#pending.get(id);
    if (rumor === undefined) return;
    rumor.direct.reject(from, error);
    rumor.all?.reject(from, error);
    this.#dropIfSettled(id, rumor);
  }

  /**
   * A peer cannot be reached.
   * @param isFinal Stops waiting for its receipt too, because no membership protocol will report its death.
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
        answers?.fail(peer, 'ERR_LEFT', `it is not in the group "${gid}" any more`);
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
      for (const answers of [direct, all]) answers?.failAll('ERR_STOPPED', 'this node has stopped');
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
