/** Monitors the size of a link's queue, and reports when the link becomes congested or stalls. */
import type { MeshLimits } from './limits.ts';

interface CongestionEvents {
  /** Called when `active` changes. */
  readonly changed: () => void;
  /** Called when a congested link has made no progress for `stallMs`. */
  readonly stalled: (quietMs: number) => void;
  /** Called when a stalled link makes progress or is closed. */
  readonly resumed: () => void;
}

export class CongestionMonitor {
  readonly #limits: MeshLimits;
  readonly #events: CongestionEvents;
  #active = false;
  #isStallExpected = false;
  #isStalled = false;
  #progressAt = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(limits: MeshLimits, events: CongestionEvents) {
    this.#limits = limits;
    this.#events = events;
  }

  /** Congestion starts above `congestedBytes` and ends at half that size, so that the state doesn't flap. */
  get active(): boolean {
    return this.#active;
  }

  /** @param bytes The current queue size. */
  queueGrew(bytes: number): void {
    if (this.#active || this.#isStallExpected || bytes <= this.#limits.congestedBytes) return;
    this.#active = true;
    this.#progressAt = performance.now();
    this.#watchForStall(this.#limits.stallMs);
    this.#events.changed();
  }

  /** @param bytes The current queue size. */
  queueShrank(bytes: number): void {
    if (!this.#active) return;
    this.#progressAt = performance.now();
    if (bytes <= this.#limits.congestedBytes / 2) this.end();
    else if (this.#resume()) this.#watchForStall(this.#limits.stallMs);
  }

  /**
   * Turns congestion detection off while a stall is expected, and back on afterward.
   * @param bytes The current queue size.
   */
  expectStall(isExpected: boolean, bytes: number): void {
    this.#isStallExpected = isExpected;
    if (isExpected) this.end();
    else this.queueGrew(bytes);
  }

  end(): void {
    if (!this.#active) return;
    this.#active = false;
    clearTimeout(this.#timer);
    this.#resume();
    this.#events.changed();
  }

  /** Clears the stalled state, and returns true if the link was stalled. */
  #resume(): boolean {
    if (!this.#isStalled) return false;
    this.#isStalled = false;
    this.#events.resumed();
    return true;
  }

  #watchForStall(afterMs: number): void {
    const { stallMs } = this.#limits;
    this.#timer = setTimeout(() => {
      const quietMs = performance.now() - this.#progressAt;
      this.#isStalled = quietMs >= stallMs;
      if (this.#isStalled) this.#events.stalled(quietMs);
      else this.#watchForStall(stallMs - quietMs);
    }, afterMs).unref();
  }
}
