/**
 * One process's local states, and the result of every event in each state. A step depends only on the process's own
 * state, so each (state, event) pair is computed once, no matter how many global states include it. To compute a step,
 * we create a new process and replay a history that leads to the state.
 *
 * A local state consists of the process's fingerprint and the records that later checks need. We verify, rather than
 * assume, that processes with equal states behave the same way: the first two histories that reach a state are both
 * extended with every event, and the results must match.
 */
import { invariant } from '../../core/errors.ts';
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import type { Effect, Event, Explorable, Fact } from '../../core/process.ts';
import type { Interner } from './interner.ts';
import { START, type ExploredMessage } from './messages.ts';
import { PendingTimers, type TimerTable } from './timers.ts';
import { itemAt } from '../../core/item-at.ts';
import { getOrInsert } from '../../core/maps.ts';

export interface LocalState {
  readonly number: number;
  readonly life: 'unborn' | 'alive' | 'dead';
}

/** The state after a step, and what the step recorded and sent. */
export interface StepOutcome {
  readonly number: number;
  readonly next: LocalState;
  readonly facts: readonly Fact[];
  readonly sends: readonly number[];
  /** The total number of messages that the process has sent. Set only if the process crashes in this step. */
  readonly afterSends?: number;
}

interface LocalStep {
  readonly whole: StepOutcome;
  /** The outcomes of crashing after each of the step's sends. For `start`, this includes crashing before any send. */
  readonly crashes: readonly StepOutcome[];
  /** True if the step had no effects and didn't change the state. */
  readonly idle: boolean;
}

export interface LocalSpaceOptions<M> {
  readonly id: NodeId;
  readonly make: () => Explorable<M>;
  /** Normalizes a record by sorting its lists, so that it doesn't depend on event order. */
  readonly canonical: (fact: Fact) => Json;
  /** Returns the part of a record that's needed to check later records, or null if no part is needed. */
  readonly lasting: (fact: Fact) => Json;
  readonly messages: Interner<ExploredMessage<M>>;
  readonly timers: TimerTable;
}

/** Thrown if two processes with equal fingerprints behave differently, which means the fingerprint is incomplete. */
export class UnequalStatesError extends Error {}

/** The events that led to a state, most recent first. */
interface History {
  readonly event: number;
  readonly now: Millis;
  readonly before: History | undefined;
}

interface Entry {
  readonly state: LocalState;
  readonly sends: number;
  /** The parts of the records so far that later checks need, as selected by the `lasting` option. */
  readonly kept: readonly Json[];
  readonly timers: PendingTimers;
  /** The event numbers of the timers that can fire next. */
  readonly firable: readonly number[];
  readonly past: History | undefined;
  /** A second history that leads to this state, used to verify that both histories give the same behavior. */
  otherPast: History | undefined;
  readonly steps: Map<number, LocalStep>;
}

const INITIAL = { sends: 0, kept: [], timers: new PendingTimers() } as const;

export class LocalSpace<M> {
  readonly first: LocalState;
  readonly #options: LocalSpaceOptions<M>;
  readonly #entries: Entry[] = [];
  readonly #numbers = new Map<string, number>();
  #outcomes = 0;

  constructor(options: LocalSpaceOptions<M>) {
    this.#options = options;
    const fingerprint = options.make().fingerprint();
    this.first = this.#intern('unborn', { ...INITIAL, past: undefined }, fingerprint);
  }

  get size(): number {
    return this.#entries.length;
  }

  get(number: number): LocalState {
    return this.#entry(number).state;
  }

  firableTimers(state: LocalState): readonly number[] {
    return this.#entry(state.number).firable;
  }

  /** Returns the result of applying an event to a process that hasn't crashed. */
  step(state: LocalState, event: number): LocalStep {
    const entry = this.#entry(state.number);
    return getOrInsert(entry.steps, event, () => this.#compute(entry, event));
  }

  /**
   * Verifies that a message with no effect in one state has no effect in any later state. The model checker relies on
   * this property when it treats such messages as delivered.
   * @returns the number of (state, message) pairs checked.
   */
  auditIdle(): number {
    const idle = this.#entries.map(() => new Set<number>());
    // Use a set as the work queue. Iterating over a set also visits entries that are added during the loop.
    const open = new Set(this.#entries.filter(({ state }) => state.life !== 'dead'));
    for (const entry of open) {
      open.delete(entry);
      const here = idle[entry.state.number] ?? new Set<number>();
      for (const [event, step] of entry.steps) if (step.idle) here.add(event);
      this.#assertIdle(entry, here);
      for (const { whole } of entry.steps.values()) {
        const there = idle[whole.next.number] ?? new Set<number>();
        const known = there.size;
        for (const event of here) there.add(event);
        if (there.size > known) open.add(this.#entry(whole.next.number));
      }
    }
    return idle.reduce((sum, { size }) => sum + size, 0);
  }

  #assertIdle(entry: Entry, events: ReadonlySet<number>): void {
    if (events.size === 0) return;
    const process = this.#replay(entry.past);
    const before = JSON.stringify(process.fingerprint());
    for (const event of events) {
      const effects = process.step(this.#event(event), millis(0));
      const idle = effects.length === 0 && JSON.stringify(process.fingerprint()) === before;
      invariant(
        idle,
        `${this.#options.id}: A message that had no effect in one state has an effect in a later state`,
      );
    }
  }

  #compute(entry: Entry, event: number): LocalStep {
    let timers =
      event < START ? entry.timers.firing(this.#options.timers.nameOf(event)) : entry.timers;
    const elapsedMs = timers.now - entry.timers.now;
    const { effects, fingerprint, now } = this.#stepAfter(entry.past, event, elapsedMs);
    if (entry.otherPast !== undefined) {
      const other = this.#stepAfter(entry.otherPast, event, elapsedMs);
      const alike = this.#signature(effects, fingerprint);
      if (alike !== this.#signature(other.effects, other.fingerprint)) {
        throw new UnequalStatesError(
          `${this.#options.id} behaved differently in two states with the same fingerprint`,
        );
      }
    }
    const past: History = { event, now, before: entry.past };
    const facts: Fact[] = [];
    const sends: number[] = [];
    const crashes: StepOutcome[] = [];
    const outcome = (life: LocalState['life']): StepOutcome => {
      const total = entry.sends + sends.length;
      const lasting = facts.map(this.#options.lasting).filter((fact) => fact !== null);
      const kept = [...entry.kept, ...lasting];
      const next = this.#intern(
        life,
        { sends: total, kept, timers: timers.later(), past },
        fingerprint,
      );
      this.#outcomes += 1;
      const parts = { number: this.#outcomes, next, facts: [...facts], sends: [...sends] };
      return life === 'dead' ? { ...parts, afterSends: total } : parts;
    };
    if (event === START) crashes.push(outcome('dead'));
    for (const effect of effects) {
      if (effect.kind === 'setTimer' || effect.kind === 'clearTimer') {
        timers = timers.changed(effect);
      }
      if (effect.kind === 'emit') facts.push(effect.fact);
      if (effect.kind !== 'send') continue;
      const { to, body } = effect;
      sends.push(this.#options.messages.numberOf({ from: this.#options.id, to, body }));
      crashes.push(outcome('dead'));
    }
    const whole = outcome(event === START ? 'alive' : entry.state.life);
    return { whole, crashes, idle: effects.length === 0 && whole.next === entry.state };
  }

  /** Finds or creates a local state. Crashed processes are compared only by the records that later checks need. */
  #intern(
    life: LocalState['life'],
    { sends, kept, timers, past }: Pick<Entry, 'sends' | 'kept' | 'timers' | 'past'>,
    fingerprint: Json,
  ): LocalState {
    const key = JSON.stringify([
      life,
      kept,
      life === 'dead' ? null : [sends, fingerprint, timers.key],
    ]);
    const known = this.#numbers.get(key);
    if (known !== undefined) {
      const entry = this.#entry(known);
      if (entry.steps.size === 0) entry.otherPast ??= past;
      return entry.state;
    }
    const state: LocalState = { number: this.#entries.length, life };
    this.#numbers.set(key, state.number);
    const steps = new Map<number, LocalStep>();
    const firable =
      life === 'alive' ? timers.firable.map((name) => this.#options.timers.eventOf(name)) : [];
    this.#entries.push({ state, sends, kept, timers, firable, past, otherPast: undefined, steps });
    return state;
  }

  #stepAfter(past: History | undefined, event: number, elapsedMs: number) {
    const process = this.#replay(past);
    const now = millis((past?.now ?? 0) + elapsedMs);
    const effects = process.step(this.#event(event), now);
    return { effects, fingerprint: process.fingerprint(), now };
  }

  #replay(past: History | undefined): Explorable<M> {
    const events: History[] = [];
    for (let link = past; link !== undefined; link = link.before) events.push(link);
    const process = this.#options.make();
    for (const { event, now } of events.toReversed()) process.step(this.#event(event), now);
    return process;
  }

  #event(event: number): Event<M> {
    const { messages, timers } = this.#options;
    if (event === START) return { kind: 'start' };
    if (event < START) return { kind: 'timer', timer: timers.nameOf(event) };
    const { from, body } = messages.get(event);
    return { kind: 'message', from, body };
  }

  #signature(effects: readonly Effect<M>[], fingerprint: Json): string {
    const { canonical } = this.#options;
    return JSON.stringify([
      fingerprint,
      effects.map((effect) => (effect.kind === 'emit' ? canonical(effect.fact) : effect)),
    ]);
  }

  #entry(number: number): Entry {
    return itemAt(this.#entries, number);
  }
}
