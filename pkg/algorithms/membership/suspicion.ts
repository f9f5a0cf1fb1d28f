/**
 * Tracks a suspected member's accusers and its deadline for refuting the suspicion. The more nodes that independently
 * suspect the member, the sooner the member is declared dead. The timeout is:
 *
 *     max(min, max - (max - min) * log(C + 1) / log(K + 1))
 *
 * where C is the number of confirmations after the first accusation, and K is the expected number of confirmations.
 * Source: Lifeguard (Dadgar, Phillips, Currey 2018), section IV.B.
 */
import type { NodeId } from '../../core/ids.ts';

export interface SuspicionTimes {
  readonly minMs: number;
  readonly maxMs: number;
  /** The number of confirmations needed to reduce the timeout to `minMs`, or 0 if no other node could confirm. */
  readonly expectedConfirmations: number;
}

/** Returns the suspicion timeout in ms for the given number of confirmations. */
export function suspicionMs(
  { minMs, maxMs, expectedConfirmations }: SuspicionTimes,
  confirmations: number,
): number {
  if (confirmations >= expectedConfirmations) return minMs;
  const share = Math.log(confirmations + 1) / Math.log(expectedConfirmations + 1);
  return Math.max(minMs, maxMs - (maxMs - minMs) * share);
}

export class Suspicion {
  readonly #times: SuspicionTimes;
  readonly #startedAt: number;
  readonly #accusers = new Set<NodeId>();
  #isReportedDead = false;
  /** Whether the suspicion timeout has already been extended because this node was running late. */
  prolonged = false;

  constructor(times: SuspicionTimes, startedAt: number) {
    this.#times = times;
    this.#startedAt = startedAt;
  }

  get accusers(): readonly NodeId[] {
    return [...this.#accusers];
  }

  /** Whether the suspicion is fully confirmed, so that more accusers would make no difference. */
  get isConfirmed(): boolean {
    return this.#isReportedDead || this.#accusers.size > this.#times.expectedConfirmations;
  }

  /** When the suspect will be declared dead. */
  get endsAt(): number {
    const confirmations = this.isConfirmed
      ? this.#times.expectedConfirmations
      : Math.max(0, this.#accusers.size - 1);
    return this.#startedAt + suspicionMs(this.#times, confirmations);
  }

  /**
   * Adds an accuser. At most K + 1 accusers are kept.
   * @returns whether the accuser was added.
   */
  confirm(by: NodeId): boolean {
    if (this.isConfirmed || this.#accusers.has(by)) return false;
    this.#accusers.add(by);
    return true;
  }

  /**
   * Records that another node has declared the member dead, which fully confirms the suspicion.
   * @returns true unless the suspicion was already fully confirmed.
   */
  confirmDeath(): boolean {
    const fresh = !this.isConfirmed;
    this.#isReportedDead = true;
    return fresh;
  }
}
