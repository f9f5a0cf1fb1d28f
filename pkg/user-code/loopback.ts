/**
 * Delivers the messages that a node sends to itself. Each is a timer with no delay whose name holds the message, so every
 * engine delivers them in order, drops them in a crash, and keeps them away from network faults and traffic counts.
 */
import { millis } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import type { Effect } from '../core/process.ts';
import { LOOPBACK_PREFIX } from './clients.ts';

export class Loopback {
  /** The names of the timers that haven't fired yet. */
  readonly pending = new Set<string>();

  send(message: Json): Effect<never> {
    // Only identical messages need different numbers, so equal states stay equal in the model checker.
    const text = JSON.stringify(message);
    for (let copy = 0; ; copy++) {
      const timer = `${LOOPBACK_PREFIX}${copy} ${text}`;
      if (this.pending.has(timer)) continue;
      this.pending.add(timer);
      return { kind: 'setTimer', timer, afterMs: millis(0) };
    }
  }

  /** Returns undefined for any other timer. */
  receive(timer: string): Json | undefined {
    return this.pending.delete(timer) ? loopbackMessageOf(timer) : undefined;
  }
}

/** A Byzantine node puts the name of a timer's owner in front. */
const LOOPBACK_TIMER = new RegExp(`^(?:(?:copy \\d|protocol)/)?${LOOPBACK_PREFIX}\\d+ `);

export function loopbackMessageOf(timer: string): Json | undefined {
  return LOOPBACK_TIMER.test(timer) ? JSON.parse(timer.replace(LOOPBACK_TIMER, '')) : undefined;
}
