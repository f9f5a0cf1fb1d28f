/**
 * Runs a Byzantine node as two honest copies under one ID. Each copy is self-consistent and forges nothing, so the
 * attack is also valid for protocols that assume signatures. `equivocate` and `twins` differ only in their `Sides`.
 */
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import { isSameJson, ownField, type Json, type JsonObject } from '../../core/json.ts';
import type { Effect, Event, Process } from '../../core/process.ts';
import type { Random } from '../../core/random.ts';
import {
  nextSideChange,
  twinBeside,
  TWINS,
  type Twin,
  type TwinSplit,
} from '../../faults/twin-splits.ts';
import type { UserCodeFact } from '../facts.ts';
import { eventText } from '../handler-process.ts';
import { LieCounter, type UserSend } from './lie-counter.ts';
import type { ProtocolPlan, UserMessage } from '../plan.ts';
import { getOrInsert } from '../../core/maps.ts';

type UserEvent = Event<UserMessage>;

/** Decides what each copy hears, and who hears each copy. */
interface Sides {
  /** Returns the events that a copy handles now. `event` is undefined if the node's current event isn't for this copy. */
  eventsFor(twin: Twin, event: UserEvent | undefined, now: Millis): readonly UserEvent[];
  /** Returns the message as it goes out, or undefined if its receiver doesn't hear from this copy. */
  route(twin: Twin, send: UserSend, now: Millis): UserSend | undefined;
  /** The next time at which `eventsFor` may release held events. */
  wakeAt?(now: Millis): number;
  /** Whether to record which copy sent each message. */
  readonly isRecorded: boolean;
}

/** Timer name prefixes that identify each timer's owner. */
const TWIN_TIMERS = ['copy 1/', 'copy 2/'] as const;
const WAKE_TIMER = 'sides/change';

export function untagTimer(timer: string): readonly [prefix: string, name: string] {
  const end = timer.indexOf('/') + 1;
  return [timer.slice(0, end), timer.slice(end)];
}

export class TwinProcess implements Process<UserMessage> {
  readonly #copies: readonly [Process<UserMessage>, Process<UserMessage>];
  readonly #sides: Sides;
  readonly #lies = new LieCounter();

  constructor(copies: readonly [Process<UserMessage>, Process<UserMessage>], sides: Sides) {
    this.#copies = copies;
    this.#sides = sides;
  }

  step(event: UserEvent, now: Millis): readonly Effect<UserMessage>[] {
    const [owner, timer = ''] = event.kind === 'timer' ? untagTimer(event.timer) : [];
    const untagged = event.kind === 'timer' ? { ...event, timer } : event;
    const effects = TWINS.flatMap((twin) => {
      const isOwn = owner === undefined || owner === TWIN_TIMERS[twin];
      return this.#sides
        .eventsFor(twin, isOwn ? untagged : undefined, now)
        .flatMap((each) => this.#stepCopy(twin, each, now));
    });
    const isAsleep =
      event.kind === 'start' || (event.kind === 'timer' && event.timer === WAKE_TIMER);
    const wakeAt = isAsleep ? (this.#sides.wakeAt?.(now) ?? Infinity) : Infinity;
    // Round up, because a timer that fired a rounding error too early would be set again forever.
    if (wakeAt < Infinity)
      effects.push({
        kind: 'setTimer',
        timer: WAKE_TIMER,
        afterMs: millis(Math.max(0.001, wakeAt - now)),
      });
    return effects;
  }

  view(): JsonObject {
    return this.#lies.view();
  }

  #stepCopy(twin: Twin, event: UserEvent, now: Millis): readonly Effect<UserMessage>[] {
    const effects = this.#copies[twin].step(event, now).flatMap((effect): Effect<UserMessage>[] => {
      if (effect.kind === 'emit') return [];
      if (effect.kind !== 'send')
        return [{ ...effect, timer: `${TWIN_TIMERS[twin]}${effect.timer}` }];
      const routed = this.#sides.route(twin, effect, now);
      // An honest node would have sent exactly what the first copy sends.
      if (twin === 0 && routed === undefined) this.#lies.countExpected(effect);
      if (twin === 1 && routed !== undefined && routed.body.twin === undefined)
        this.#lies.countSent(effect);
      return routed === undefined ? [] : [routed];
    });
    if (!this.#sides.isRecorded || !effects.some(({ kind }) => kind === 'send')) return effects;
    const fact = { kind: 'twin', twin, on: eventText(event) } satisfies UserCodeFact;
    return [{ kind: 'emit', fact }, ...effects];
  }
}

/** The sides for `impersonate`. Only the second copy is heard, and the first shows what an honest node would send. */
export const SECOND_COPY_ONLY: Sides = {
  isRecorded: false,
  eventsFor: (_twin, event) => (event === undefined ? [] : [event]),
  route: (twin, send) => (twin === 1 ? send : undefined),
};

/** The probability that `FixedHalves` delays a message to the second copy. */
const LATE_SHARE = 0.2;

/**
 * The sides for `equivocate`. The victims hear from the second copy, and the other peers hear from the first. The
 * second copy receives some messages late, after the next message of the same kind, which makes the copies diverge
 * even in protocols without inputs.
 */
export class FixedHalves implements Sides {
  readonly isRecorded = false;
  readonly #victims: ReadonlySet<NodeId>;
  readonly #random: Random;
  /** The messages that are held back from the second copy, by kind. */
  readonly #heldBack = new Map<string, UserEvent>();

  constructor(victims: ReadonlySet<NodeId>, random: Random) {
    this.#victims = victims;
    this.#random = random;
  }

  eventsFor(twin: Twin, event: UserEvent | undefined): readonly UserEvent[] {
    if (event === undefined) return [];
    if (twin === 0 || event.kind !== 'message') return [event];
    const { kind } = event.body;
    const late = this.#heldBack.get(kind);
    if (late !== undefined) {
      this.#heldBack.delete(kind);
      return [event, late];
    }
    if (!this.#random.chance(LATE_SHARE)) return [event];
    this.#heldBack.set(kind, event);
    return [];
  }

  route(twin: Twin, send: UserSend): UserSend | undefined {
    return this.#victims.has(send.to) === (twin === 1) ? send : undefined;
  }
}

/**
 * The sides for `twins`, which follow the splits in the schedule. A copy's messages reach only its own side. Messages
 * from the other side wait until their sender joins the copy's side. The first copies of all Byzantine nodes share a
 * side, and so do the second copies.
 */
export class ChangingSides implements Sides {
  readonly isRecorded = true;
  readonly #splits: readonly TwinSplit[];
  readonly #liars: readonly NodeId[];
  readonly #endMs: number;
  /** For each copy, the messages that are waiting for it, by sender. */
  readonly #held = [new Map<NodeId, UserEvent[]>(), new Map<NodeId, UserEvent[]>()] as const;

  constructor({ twinSplits = [], liars }: ProtocolPlan) {
    this.#splits = twinSplits;
    this.#liars = liars;
    this.#endMs = Math.max(0, ...twinSplits.map(({ toMs }) => toMs));
  }

  eventsFor(twin: Twin, event: UserEvent | undefined, now: Millis): readonly UserEvent[] {
    const held = this.#held[twin];
    // After the last split, no honest node hears from the second copy again.
    if (twin === 1 && now >= this.#endMs) {
      held.clear();
      return [];
    }
    const events: UserEvent[] = [];
    for (const [from, messages] of held) {
      if (twinBeside(this.#splits, from, now) !== twin) continue;
      for (const message of messages) events.push(message);
      held.delete(from);
    }
    if (event === undefined) return events;
    if (event.kind !== 'message') return [...events, event];
    const { from, body } = event;
    if ((body.twin ?? twinBeside(this.#splits, from, now)) === twin) events.push(event);
    else if (body.twin === undefined) getOrInsert(held, from, () => []).push(event);
    return events;
  }

  route(twin: Twin, send: UserSend, now: Millis): UserSend | undefined {
    if (this.#liars.includes(send.to)) return { ...send, body: { ...send.body, twin } };
    return twinBeside(this.#splits, send.to, now) === twin ? send : undefined;
  }

  wakeAt(now: Millis): number {
    return nextSideChange(this.#splits, now);
  }
}

/** Lists the inputs that a second copy can have: the other nodes' inputs that differ from its node's, if there are any. */
export function secondInputs({ ids, inputs }: ProtocolPlan, self: NodeId): readonly Json[] {
  const own = ownField(inputs, self) ?? null;
  const others = ids
    .map((id) => ownField(inputs, id) ?? null)
    .filter((input) => !isSameJson(input, own));
  return others.length > 0 ? others : [own];
}
