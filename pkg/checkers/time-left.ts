/**
 * Decides whether an event that did not happen is a violation, or whether the run ended too early for it. A protocol
 * that resends lost messages may need several attempts, so it is given time for as many attempts as make it unlikely
 * that all of them fail.
 */
import { duration } from '../core/rounding.ts';
import type { ProcessHistory } from './process-history.ts';
import type { RunHistory } from './run-history.ts';

/** A missing event is a violation if a correct program would miss it, in a whole run, with a lower probability. */
export const FALSE_ALARM_PROBABILITY = 1e-6;

/** How soon a protocol makes something happen. */
interface ProtocolPace {
  /** The longest time until the event when no message is lost. */
  readonly firstMs: number;
  /** The longest time between two attempts. */
  readonly retryMs: number;
  /** How many messages must all arrive for an attempt to succeed. */
  readonly messages: number;
  /** The share of messages that are lost. */
  readonly loss: number;
  /** How many events of this kind are expected in the run. */
  readonly events: number;
}

/** The time after which the event has almost certainly happened, if only message loss delays it. */
export function neededMs({ firstMs, retryMs, messages, loss, events }: ProtocolPace): number {
  if (loss === 0) return firstMs;
  const attemptFailure = 1 - (1 - loss) ** messages;
  return (
    firstMs +
    retryMs * Math.ceil(Math.log(FALSE_ALARM_PROBABILITY / events) / Math.log(attemptFailure))
  );
}

/**
 * Why a missing event may only have lacked time, as a clause; undefined if there was enough time, so that its absence
 * is a violation.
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
    : `the run ended after ${duration(observedUntil)}, but this can take up to ${duration(due)}`;
}
