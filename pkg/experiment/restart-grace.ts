/**
 * Gives user code time to act after a restart. Otherwise, a run whose work is done would end as soon as the node is
 * back, and a bug in its recovery would pass.
 */
import type { ScheduledFault } from '../faults/schedule.ts';
import { MASTER_FACTS } from '../trace/facts.ts';
import type { TraceRecord } from '../trace/record.ts';
import { postponedDeadline, type Span } from '../trace/spans.ts';
import type { MonitorContext } from './run-monitor.ts';

/** This is enough for the usual election and retry timeouts to fire, including one of a second that's a little late. */
export const GRACE_MS = 1100;

export class RestartGrace {
  /** When the latest grace period ends. It counts from the end of any fault that gets in its way. */
  endsAt = 0;
  readonly #schedule: readonly ScheduledFault[];
  readonly #runMs: number;
  /** The active faults, by entry. One that may never heal counts only from its start. */
  readonly #active = new Map<number, Span>();
  #latest: { readonly at: number; readonly ms: number } | undefined;

  constructor({ schedule, runMs = Infinity }: MonitorContext) {
    this.#schedule = schedule;
    this.#runMs = runMs;
  }

  /** Starts a grace period of about a second, or of `ms` if that's longer. */
  begin(at: number, ms = 0): void {
    this.#latest = { at, ms: Math.max(GRACE_MS, ms) };
    this.#update();
  }

  observeMaster(record: TraceRecord): void {
    const fact = record.kind === 'fault' ? MASTER_FACTS.read(record) : undefined;
    if (fact?.kind !== 'fault' || fact.entry === undefined || fact.over === true) return;
    const { entry, turn } = fact;
    const from = this.#active.get(entry)?.from ?? record.at;
    const leftMs = turn === 'begin' ? (this.#schedule[entry]?.forMs ?? 0) : 0;
    this.#active.set(entry, { from, to: record.at + leftMs });
    this.#update();
    if (turn === 'heal') this.#active.delete(entry);
  }

  /** Keeps the grace period from causing a timeout. */
  withinLimit(at: number, untilMs: number): number {
    return Math.min(untilMs, (at + this.#runMs) / 2);
  }

  #update(): void {
    if (this.#latest === undefined) return;
    const { at, ms } = this.#latest;
    const delays = [...this.#active.values()].flatMap(({ from, to }) =>
      to > at ? { from, to: to + ms } : [],
    );
    this.endsAt = Math.max(
      this.endsAt,
      this.withinLimit(at, postponedDeadline(Math.max(at + ms, this.endsAt), delays)),
    );
  }
}
