/**
 * Detects a node that its own protocol keeps busy, so that its speed rather than its timers sets the pace. Such a node
 * can never catch up with its schedule. This is a leaky bucket: steps fill it, and it loses one unit per millisecond.
 */

const [LEVEL_MIN, LEVEL_MAX] = [700, 1200];

/** A heartbeat and its responses are shorter than this many events, so a longer chain keeps itself going. */
const HOPS_MIN = 8;

/** Steps in shorter chains only fill the bucket if there are more than ten of them per millisecond. */
const PACED_WEIGHT = 0.1;

/** Slow steps fill it if they take a third of the time. The limit keeps a few stalls from doing so. */
const SLOW_STEP = { weightPerMs: 3, weightMax: 50 };

export class Saturation {
  #level = 0;
  #at = 0;

  /** @param hops How many events led to this step since the protocol last waited for a timer. */
  addStep(at: number, tookMs: number, hops: number): void {
    const weight =
      hops < HOPS_MIN
        ? PACED_WEIGHT
        : Math.max(1, Math.min(SLOW_STEP.weightPerMs * tookMs, SLOW_STEP.weightMax));
    this.#level = Math.min(LEVEL_MAX, this.#levelAt(at) + weight);
    this.#at = at;
  }

  holdsAt(now: number): boolean {
    return this.#levelAt(now) >= LEVEL_MIN;
  }

  #levelAt(now: number): number {
    return Math.max(0, this.#level - (now - this.#at));
  }
}
