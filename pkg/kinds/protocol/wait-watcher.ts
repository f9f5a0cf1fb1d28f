/**
 * Notes what a node does during the wait after a restart (see `experiment/restart-grace.ts`), so that
 * `checks/restart-wait.ts` can report on that wait.
 */
import type { Millis } from '../../core/ids.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Effect, Event, Fact, Process } from '../../core/process.ts';
import { Clients } from '../../user-code/clients.ts';
import type { UserMessage } from '../../user-code/plan.ts';

/** Adds `lastSendAt` to a process's view, and `hasTimers` if it has restarted and has a timer pending. */
export class RestartWaitWatcher implements Process<UserMessage> {
  readonly #process: Process<UserMessage>;
  readonly #timers: Set<string> | undefined;
  #lastSendAt = 0;

  constructor(process: Process<UserMessage>, hasRestarted: boolean) {
    this.#process = process;
    this.#timers = hasRestarted ? new Set() : undefined;
  }

  step(event: Event<UserMessage>, now: Millis): readonly Effect<UserMessage>[] {
    const effects = this.#process.step(event, now);
    if (event.kind === 'timer') this.#timers?.delete(event.timer);
    for (const effect of effects) {
      if (effect.kind === 'send') this.#lastSendAt = now;
      else if (effect.kind === 'setTimer') this.#timers?.add(effect.timer);
      else if (effect.kind === 'clearTimer') this.#timers?.delete(effect.timer);
    }
    return effects;
  }

  interrupt(last: Effect<UserMessage>): Fact | undefined {
    return this.#process.interrupt?.(last);
  }

  view(): JsonObject {
    const hasTimers = [...(this.#timers ?? [])].some((timer) => !Clients.isRequestTimer(timer));
    const view = { lastSendAt: this.#lastSendAt, ...this.#process.view() };
    return hasTimers ? { hasTimers, ...view } : view;
  }
}
