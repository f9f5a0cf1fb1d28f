/**
 * Decides whether a missing event is a violation or the run simply ended too early. A protocol that resends lost
 * messages may need several attempts, so we allow enough time that at least one is almost certain to succeed.
 */
import { duration } from '../core/rounding.ts';
import type { ProcessHistory } from './process-history.ts';
import type { RunHistory } from './run-history.ts';

/** We report a missing event as a violation only if the probability of a false positive is below this value. */
export const FALSE_ALARM_PROBABILITY = 1e-6;

/** How quickly a protocol produces an expected event. */
interface ProtocolPace {
  /** The maximum time until the expected event happens, assuming that no messages are lost. */
  readonly firstMs: number;
  /** The maximum time between attempts. */
  readonly retryMs: number;
  /** How many messages must all arrive for an attempt to succeed. */
  readonly messages: number;
  /** The fraction of messages that are lost. */
  readonly loss: number;
  /** How many events of this kind are expected in the run. */
  readonly events: number;
}

/** Returns the time by which the event has almost certainly happened, assuming that only message loss delays it. */
export function neededMs({ firstMs, retryMs, messages, loss, events }: ProtocolPace): number {
  if (loss === 0) return firstMs;
  const attemptFailure = 1 - (1 - loss) ** messages;
  return (
    firstMs +
    retryMs * Math.ceil(Math.log(FALSE_ALARM_PROBABILITY / events) / Math.log(attemptFailure))
  );
}

/**
 * Returns a clause that explains why there may not have been enough time for a missing event. Returns undefined if
 * there was enough time, which makes the missing event a violation.
 * @param due The latest time at which the event should have happened, in ms since the start of the run.
 * @param observedUntil The last time at which the event could have been observed.
 */
export function lackOfTimeExcuse(
  history: RunHistory<ProcessHistory>,
  due: number,
  observedUntil = history.endsAt,
): string | undefined {
  if (history.incompleteReason !== undefined) return history.incompleteReason;
  if (observedUntil >= due) return undefined;
  return due === Infinity
    ? 'faults lasted until the end of the run'
    : `the run ended after ${duration(observedUntil)}, and the protocol is allowed up to ${duration(due)}`;
}
