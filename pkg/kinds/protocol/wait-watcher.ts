/**
 * Notes what a node does during the wait after a restart (see `experiment/restart-grace.ts`), so that
 * `checks/restart-wait.ts` can report on that wait.
 */
import type { Millis } from '../../core/ids.ts';
import type { JsonObject } from '../../core/json.ts';
import type { CrashMoment, Effect, Event, Fact, Process } from '../../core/process.ts';
import { Clients } from '../../user-code/clients.ts';
import type { UserMessage } from '../../user-code/plan.ts';

/** Adds `lastSendAt` to a process's view, and if it has timers pending, `lastTimerAt`, when it set the latest one. */
export class RestartWaitWatcher implements Process<UserMessage> {
  readonly #process: Process<UserMessage>;
  readonly #timers = new Map<string, number>();
  #lastSendAt = 0;

  constructor(process: Process<UserMessage>) {
    this.#process = process;
  }

  step(event: Event<UserMessage>, now: Millis): readonly Effect<UserMessage>[] {
    const effects = this.#process.step(event, now);
    if (event.kind === 'timer') this.#timers.delete(event.timer);
    for (const effect of effects) {
      if (effect.kind === 'send') this.#lastSendAt = now;
      else if (effect.kind === 'setTimer') this.#timers.set(effect.timer, now);
      else if (effect.kind === 'clearTimer') this.#timers.delete(effect.timer);
    }
    return effects;
  }

  interrupt(last: CrashMoment<UserMessage>): Fact | undefined {
    return this.#process.interrupt?.(last);
  }

  view(): JsonObject {
    const times = [...this.#timers].flatMap(([timer, at]) =>
      Clients.isRequestTimer(timer) ? [] : at,
    );
    const view = { lastSendAt: this.#lastSendAt, ...this.#process.view() };
    return times.length > 0
      ? { lastTimerAt: times.reduce((a, b) => Math.max(a, b)), ...view }
      : view;
  }
}
