/** Over TCP, records when a node first depends on the time. Until then, a late run is only another order of events. */
import type { Millis } from '../../core/ids.ts';
import type { JsonObject } from '../../core/json.ts';
import type { CrashMoment, Effect, Event, Fact, Process } from '../../core/process.ts';
import type { UserCodeFact } from '../../user-code/facts.ts';
import { loopbackMessageOf } from '../../user-code/loopback.ts';
import type { UserMessage } from '../../user-code/plan.ts';

export class TimeWatcher implements Process<UserMessage> {
  readonly #process: Process<UserMessage>;
  #hasReadClock = false;
  #hasRecorded = false;

  /** @param create Gets the function to call when the user's code reads the clock. */
  constructor(create: (onClock: () => void) => Process<UserMessage>) {
    this.#process = create(() => void (this.#hasReadClock = true));
  }

  step(event: Event<UserMessage>, now: Millis): readonly Effect<UserMessage>[] {
    const effects = this.#process.step(event, now);
    if (this.#hasRecorded) return effects;
    this.#hasRecorded =
      this.#hasReadClock ||
      effects.some((it) => it.kind === 'setTimer' && loopbackMessageOf(it.timer) === undefined);
    // This comes first, because the node may crash at any of the step's effects.
    const fact: UserCodeFact = { kind: 'timed' };
    return this.#hasRecorded ? [{ kind: 'emit', fact }, ...effects] : effects;
  }

  interrupt(last: CrashMoment<UserMessage>): Fact | undefined {
    return this.#process.interrupt?.(last);
  }

  view(): JsonObject {
    return this.#process.view();
  }
}
