/**
 * The simulator's waits for a user's handlers: past the default time limit (`master.overtime`), and after a restart.
 * Virtual time is free, so both count heartbeats and events, which don't depend on the protocol's time scale.
 */
import { POLLED_BEATS, STUCK_BEATS } from '../../core/heartbeats.ts';
import { formatInteger } from '../../core/wording.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import type { RunPlan } from '../../experiment/plan.ts';
import type { EventQueue } from '../../sim/event-queue.ts';

/** The share of the overtime that's enough for nearly every slow protocol, and that a timeout with an excuse gets. */
const SOME_OVERTIME = 1 / 20;

/**
 * How long a run waits. `overtime` is its share of that budget. After a restart, it waits for `beats` heartbeats, and
 * for some events: `inGrace` within the grace period, `toTimers` while a timer from the restart is pending, and `later`
 * in any case. All but the first two paces take any timeout for a livelock, so their failures have to be confirmed.
 */
const FULL = { overtime: 1, beats: POLLED_BEATS, inGrace: 20_000, toTimers: 100_000, later: 5000 };
const SHORT = { beats: 0, inGrace: 1000, toTimers: 5000, later: 100 };
const PACES = {
  full: FULL,
  /** Also ends any external programs, instead of keeping them for the next run, to read their exit status. */
  thorough: FULL,
  hurried: { ...SHORT, overtime: SOME_OVERTIME },
  shrinking: { ...SHORT, overtime: 0 },
  /** For measuring a run, because an idle wait would dominate its costs and figures. */
  measuring: { ...SHORT, overtime: 1, toTimers: 0, later: 0 },
};

export type Pace = keyof typeof PACES;

export function paced<C extends ExperimentConfig>(config: C, pace: Pace): C {
  return { ...config, pace };
}

export function paceOf(config: ExperimentConfig & { readonly pace?: Pace }): Pace {
  return config.pace ?? 'full';
}

/** The most events that a wait can take: in all, or if that's more, for each node. */
const [EVENTS_MAX, NODE_EVENTS_MAX] = [1_000_000, 1000];

/** An external program's events cost far more, so it gets this share of the events and heartbeats. */
const PROGRAM_SHARE = 1 / 5;

/** Ends a wait before an endless backoff can overflow. It's about 30 years. */
const WAIT_MS_MAX = 1e12;

abstract class Wait {
  readonly fromMs: number;
  /** Set if the wait has used up its events or its time. */
  spent: 'events' | 'time' | undefined;
  protected readonly pace: typeof FULL;
  protected readonly share: number;
  protected eventsMax: number;
  readonly #queue: EventQueue;
  readonly #nodes: number;
  readonly #before: { readonly events: number; readonly beats: number };

  constructor(queue: EventQueue, { config, setup: { plan } }: RunPlan) {
    this.pace = PACES[paceOf(config)];
    this.fromMs = queue.now;
    this.share = 'program' in plan ? PROGRAM_SHARE : 1;
    this.#queue = queue;
    this.#nodes = plan.ids.length;
    this.#before = { events: queue.events, beats: queue.beats };
    this.eventsMax = this.share * Math.max(EVENTS_MAX, NODE_EVENTS_MAX * this.#nodes);
  }

  /** A clause for a run that can't be judged, because the wait used up its events too soon. */
  get spentText(): string {
    return `${formatInteger(this.events)} events covered only ${formatInteger(Math.floor(this.beats))} heartbeats`;
  }

  protected get events(): number {
    return this.#queue.events - this.#before.events;
  }

  /** Without timers, a heartbeat is as many events as it takes for every node to send to every other. */
  protected get beats(): number {
    return Math.max(this.#queue.beats - this.#before.beats, this.events / this.#nodes ** 2);
  }

  /** Whether the event at this time can still happen. */
  allows(atMs: number): boolean {
    if (atMs > WAIT_MS_MAX) this.spent = 'time';
    else this.spent = this.events < this.eventsMax ? undefined : 'events';
    return this.spent === undefined;
  }
}

/** Tells slow handlers from stuck ones. They get the whole budget, because a timeout can fail the run. */
export class Overtime extends Wait {
  readonly #needsBeats: boolean;

  constructor(queue: EventQueue, plan: RunPlan, isExcused: boolean) {
    super(queue, plan);
    this.eventsMax *= Math.min(this.pace.overtime, isExcused ? SOME_OVERTIME : 1);
    this.#needsBeats = !isExcused && this.pace === FULL;
  }

  /** Whether the handlers didn't get their heartbeats. A large cluster can use up its events before that. */
  get isTooShort(): boolean {
    return this.#needsBeats && this.spent === 'events' && this.beats < this.share * STUCK_BEATS;
  }
}

/** Keeps a run whose work is done going after a restart or a join, so that a bug in the node's recovery can show. */
export class RecoveryWait extends Wait {
  readonly #timersEndAt: number;

  constructor(queue: EventQueue, plan: RunPlan) {
    super(queue, plan);
    this.#timersEndAt = queue.latestAt;
  }

  /** @param graceEndsAt When the wait would end over TCP. */
  continuesTo(atMs: number, graceEndsAt: number): boolean {
    const { beats, inGrace, toTimers, later } = this.pace;
    const events = Math.max(
      atMs < graceEndsAt ? inGrace : later,
      atMs <= this.#timersEndAt ? this.share * toTimers : 0,
    );
    const isOwed = this.events < events || this.beats < this.share * beats;
    return isOwed && this.allows(atMs);
  }
}
