/** Adapts a process for the model checker, if what the process knows is all that matters about its state. */
import type { Json } from '../core/json.ts';
import type { Effect, Explorable, Process } from '../core/process.ts';

type Now = Parameters<Process<never>['step']>[1];

/** @param learn Is called after each step from `start` on, and returns what the process knows, in a fixed order. */
export function exploredNode<Message>(
  process: Process<Message>,
  learn: (effects: Effect<Message>[], now: Now) => Json,
): Explorable<Message> {
  /** The events that arrived before `start`. */
  const early: string[] = [];
  let known: Json | undefined;
  return {
    step(event, now) {
      const effects = [...process.step(event, now)];
      if (event.kind === 'start' || known !== undefined) known = learn(effects, now);
      else early.push(JSON.stringify(event));
      return effects;
    },
    view: () => process.view(),
    fingerprint: () => (known === undefined ? { early } : { known }),
  };
}
