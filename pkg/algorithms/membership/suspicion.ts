/**
 * A member under suspicion: its accusers, and the time until which it may refute. The more nodes accuse it
 * independently, the sooner it counts as dead:
 *
 *     max(min, max - (max - min) * log(C + 1) / log(K + 1))
 *
 * with C confirmations besides the first accusation, of K expected ones. Source: Lifeguard (Dadgar, Phillips,
 * Currey 2018), section IV.B.
 */
import type { NodeId } from '../../core/ids.ts';

export interface SuspicionTimes {
  readonly minMs: number;
  readonly maxMs: number;
  /** The number of confirmations that reduces the time to `minMs`; 0 when no other node could confirm. */
  readonly expectedConfirmations: number;
}

/** How long a suspicion with this many confirmations lasts, in ms. */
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
  /** Whether the suspicion was prolonged once because this node itself was late. */
  prolonged = false;

  constructor(times: SuspicionTimes, startedAt: number) {
    this.#times = times;
    this.#startedAt = startedAt;
  }

  get accusers(): readonly NodeId[] {
    return [...this.#accusers];
  }

  /** Whether further accusers would make no difference. */
  get isConfirmed(): boolean {
    return this.#isReportedDead || this.#accusers.size > this.#times.expectedConfirmations;
  }

  /** When the suspect counts as dead. */
  get endsAt(): number {
    const confirmations = this.isConfirmed
      ? this.#times.expectedConfirmations
      : Math.max(0, this.#accusers.size - 1);
    return this.#startedAt + suspicionMs(this.#times, confirmations);
  }

  /**
   * Adds an accuser. At most K + 1 accusers are kept.
   * @returns whether that was new.
   */
  confirm(by: NodeId): boolean {
    if (this.isConfirmed || this.#accusers.has(by)) return false;
    this.#accusers.add(by);
    return true;
  }

  /**
   * Records that another node claims that the member is dead, which confirms the suspicion fully.
   * @returns whether that was new.
   */
  confirmDeath(): boolean {
    const fresh = !this.isConfirmed;
    this.#isReportedDead = true;
    return fresh;
  }
}
