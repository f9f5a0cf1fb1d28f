/** Detects nondeterminism by sending the same events to two copies of a process and comparing their effects. */
import type { Millis } from '../core/ids.ts';
import { diff } from '../core/json-patch.ts';
import type { JsonObject, Json } from '../core/json.ts';
import type { Effect, Event, Process, Fact } from '../core/process.ts';
import { eventText } from './handler-process.ts';
import type { UserMessage } from './plan.ts';
import type { UserCodeFact } from './facts.ts';

export class DeterminismCheck implements Process<UserMessage> {
  readonly #first: Process<UserMessage>;
  readonly #second: Process<UserMessage>;
  /** True once the two copies diverge or the first copy throws. After that, we stop running the second copy. */
  #isOver = false;
  /** The value that each copy saved last. */
  readonly #saved: [Json, Json] = [null, null];

  constructor(first: Process<UserMessage>, second: Process<UserMessage>) {
    this.#first = first;
    this.#second = second;
  }

  step(event: Event<UserMessage>, now: Millis): readonly Effect<UserMessage>[] {
    const effects = this.#first.step(event, now);
    if (this.#isOver) return effects;
    // Stop comparing if the first copy threw or hung, because the second copy would only repeat the failure.
    this.#isOver = effects.some((effect) => effect.kind === 'emit' && effect.fact.kind === 'threw');
    if (this.#isOver) return effects;
    const compared = effects.filter(isCompared);
    const once = compared.map((effect) => this.#keyOf(effect, 0));
    const repeated = this.#second.step(event, now);
    // If the second copy was aborted because it was starved of CPU, report that instead of comparing its effects.
    const starved = repeated.find(
      (effect) => effect.kind === 'emit' && effect.fact['starved'] === true,
    );
    this.#isOver = starved !== undefined;
    if (starved !== undefined) return [...effects, starved];
    const again = repeated.map((effect) => this.#keyOf(effect, 1));
    const at = Array.from({ length: Math.max(once.length, again.length) }, (_, i) => i).find(
      (i) => once[i] !== again[i],
    );
    if (at === undefined) return effects;
    this.#isOver = true;
    const [one = 'nothing', other = 'nothing'] = [compared[at], repeated[at]].map(
      (effect) => effect && JSON.stringify(effect),
    );
    const fact = {
      kind: 'differs',
      on: eventText(event),
      once: one,
      again: other,
    } satisfies UserCodeFact;
    return [...effects, { kind: 'emit', fact }];
  }

  /** Returns a string to compare. For a saved value, which may be a long log, it describes only what changed. */
  #keyOf(effect: Effect<UserMessage>, copy: 0 | 1): string {
    if (effect.kind !== 'emit' || effect.fact.kind !== 'save') return JSON.stringify(effect);
    const before = this.#saved[copy];
    this.#saved[copy] = effect.fact['value'] ?? null;
    return JSON.stringify(diff(before, this.#saved[copy]));
  }

  interrupt(last: Effect<UserMessage>): Fact | undefined {
    return this.#first.interrupt?.(last);
  }

  view(): JsonObject {
    return this.#first.view();
  }
}

/** Only the first copy records its states, so we don't compare `state` records. */
function isCompared(effect: Effect<UserMessage>): boolean {
  return effect.kind !== 'emit' || effect.fact.kind !== 'state';
}
