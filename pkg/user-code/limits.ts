/**
 * Limits on what a user's process may do at once. A bug in it must be reported, and must not stop
 * the lab.
 */
import { type Json, isArray } from '../core/json.ts';
import type { Millis } from '../core/ids.ts';
import { encode } from '../wire/codec.ts';
import { userMessageOf } from './plain-data.ts';
import type { UserMessage } from './plan.ts';

/** The most messages, timers and facts that one step may produce. */
export const EFFECTS_MAX = 100_000;

/** The most timers of one node that may fire within a millisecond. */
const FIRINGS_MAX = 10_000;

/** The bytes that a frame adds to its message. */
const FRAME_OVERHEAD_BYTES = 64;

/** Detects timers that set themselves again without a delay, which would keep time from advancing. */
export class TimerRateLimit {
  #sinceMs = -Infinity;
  #firings = 0;

  /**
   * Counts a timer that has fired.
   * @throws {RangeError} that names the timer, if the limit is exceeded.
   */
  countFiring(timer: string, now: Millis): void {
    // The model checker reuses a process at earlier times too.
    if (now >= this.#sinceMs + 1 || now < this.#sinceMs) {
      this.#sinceMs = now;
      this.#firings = 0;
    }
    this.#firings += 1;
    if (this.#firings <= FIRINGS_MAX) return;
    throw new RangeError(
      `${FIRINGS_MAX} timers have rung within a millisecond, the last one is ${JSON.stringify(timer)}: one that sets itself again needs a delay`,
    );
  }
}

/**
 * Wraps a body in a message, and checks its size.
 * @param bytesMax Absent: the transport has a limit of its own.
 * @throws {RangeError} if the message is too large for a link.
 */
export function toSendable(body: Json, bytesMax: number | undefined): UserMessage {
  const message = userMessageOf(body);
  if (bytesMax === undefined) return message;
  // Most messages are far below the limit, and an estimate is cheaper than encoding.
  if (bytesAtMost(body) + FRAME_OVERHEAD_BYTES <= bytesMax) return message;
  const { start, end } = encode(message);
  const bytes = end - start + FRAME_OVERHEAD_BYTES;
  if (bytes <= bytesMax) return message;
  throw new RangeError(
    `a message has ${bytes} bytes; links carry ${bytesMax} at most (network.frameBytesMax)`,
  );
}

/** An upper bound: 9 bytes per number, and 3 bytes of UTF-8 per UTF-16 code unit. */
function bytesAtMost(value: Json): number {
  if (typeof value === 'string') return 5 + 3 * value.length;
  if (typeof value !== 'object' || value === null) return 9;
  let bytes = 5;
  if (isArray(value)) for (const item of value) bytes += bytesAtMost(item);
  else
    for (const key of Object.keys(value))
      bytes += 5 + 3 * key.length + bytesAtMost(value[key] ?? null);
  return bytes;
}
