/**
 * The clock that a member's failure detector runs on. It slows down while the member is short of CPU.
 *
 * Lifeguard's local health isn't enough for that, because it only slows probes. Suspicions still expire on time, and each
 * one causes pings, refutations, and new connections, which make more probes late. Slowing the whole protocol keeps its
 * timeouts in proportion, and makes an overloaded member send less.
 */
import { millis, type Millis } from '../../core/ids.ts';

/** A late timer multiplies the slowdown by its lag in units of this many ms. */
const LAG_UNIT_MS = 20;

/** Without late timers, the slowdown halves in this time. */
const HALF_LIFE_MS = 4000;

/** A group this small can't overload a machine. Larger groups slow down until they cause as little load. */
export const FULL_SPEED_MEMBERS = 8;

export class PacedClock {
  #slowdown = 1;
  #realMs = 0;
  /** How far this clock is behind real time. */
  #behindMs = 0;

  get slowdown(): number {
    return this.#slowdown;
  }

  now(realMs: number): Millis {
    const elapsedMs = realMs - this.#realMs;
    this.#realMs = realMs;
    this.#behindMs += elapsedMs * (1 - 1 / this.#slowdown);
    this.#slowdown = Math.max(1, this.#slowdown / 2 ** (elapsedMs / HALF_LIFE_MS));
    return millis(realMs - this.#behindMs);
  }

  /** How long to sleep before looking at the clock again. The clock speeds up meanwhile, so a long wait is cut short. */
  sleepMs(leftMs: number): Millis {
    return millis(Math.max(leftMs, Math.min(leftMs * this.#slowdown, HALF_LIFE_MS / 4)));
  }

  recordLag(lagMs: number, members: number): void {
    const most = Math.max(1, members / FULL_SPEED_MEMBERS);
    this.#slowdown = Math.min(most, this.#slowdown * Math.max(1, lagMs / LAG_UNIT_MS));
  }
}
