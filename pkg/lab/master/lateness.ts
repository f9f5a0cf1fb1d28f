/**
 * Decides whether a custom protocol's run kept to its schedule. A fault and the end of a run are both events on that
 * schedule. If one overtakes work that was scheduled well before it, the run wasn't the experiment that the user wrote.
 */
import {
  type LateWork,
  NO_LAG,
  type RunLag,
  RACE_MS,
  SPAN_STEP_MS,
  type WorkDone,
  worstLag,
} from '../../trace/run-lag.ts';

export class Lateness {
  #lag = NO_LAG;
  /** For each short interval, the earliest scheduled work that ran in it. */
  readonly #late = new Map<number, LateWork>();
  readonly #faults: number[] = [];
  readonly #done = { resultMs: 0, latestMs: 0 };

  addLag(lag: Partial<RunLag>): void {
    this.#lag = worstLag(this.#lag, lag);
  }

  addLateWork(work: LateWork): void {
    const key = Math.floor(work.runsAt / SPAN_STEP_MS);
    const known = this.#late.get(key) ?? work;
    this.#late.set(key, {
      scheduledMs: Math.min(known.scheduledMs, work.scheduledMs),
      runsAt: Math.max(known.runsAt, work.runsAt),
      isSaturated: known.isSaturated || work.isSaturated,
    });
    this.addLag({ maxMs: work.runsAt - work.scheduledMs });
  }

  addDone({ resultMs = 0, latestMs = 0 }: Partial<WorkDone>): void {
    this.#done.resultMs = Math.max(this.#done.resultMs, resultMs);
    this.#done.latestMs = Math.max(this.#done.latestMs, latestMs);
  }

  /** Notes that a fault started or ended. */
  addFault(atMs: number): void {
    this.#faults.push(atMs);
  }

  /** @param finishedAt When the last decision or response ended the run. Undefined if the run's time ran out instead. */
  summary(finishedAt: number | undefined): RunLag {
    const { maxMs, missingMs, overtakenMs, isSaturated } = this.#lag;
    const byFaults = this.#faults.map((atMs) => this.#overtaken(atMs, atMs));
    const byEnd =
      finishedAt === undefined ? { ms: 0, isSaturated: false } : this.#overtakenByEnd(finishedAt);
    const problems = [
      { ms: Math.max(missingMs, overtakenMs), isSaturated },
      ...byFaults,
      byEnd,
    ].filter((it) => it.ms > 0);
    const lag = worstLag(this.#lag, {
      maxMs: Math.max(maxMs, overtakenMs),
      overtakenMs: Math.max(0, ...byFaults.map(({ ms }) => ms)),
      endErrorMs: byEnd.ms,
    });
    return { ...lag, isSaturated: problems.length > 0 && problems.every((it) => it.isSaturated) };
  }

  /** The end is scheduled for the last result. If that's late, timers that were never meant to fire can overtake it too. */
  #overtakenByEnd(finishedAt: number): Overtaking {
    const { resultMs, latestMs } = this.#done;
    const { ms, isSaturated } = this.#overtaken(resultMs, finishedAt);
    const overrunMs = Math.min(latestMs, finishedAt) - resultMs;
    return {
      ms: Math.max(ms, overrunMs > RACE_MS ? overrunMs : 0),
      isSaturated: isSaturated || this.#lag.isSaturated,
    };
  }

  /** A node that's killed can't report its last moments, so work that was late just before the event counts too. */
  #overtaken(scheduledMs: number, happenedAt: number): Overtaking {
    const work = [...this.#late.values()].filter(
      (it) => it.scheduledMs < scheduledMs - RACE_MS && it.runsAt > happenedAt - 2 * RACE_MS,
    );
    return {
      ms: work.reduce((most, it) => Math.max(most, scheduledMs - it.scheduledMs), 0),
      isSaturated: work.some(({ isSaturated }) => isSaturated),
    };
  }
}

interface Overtaking {
  /** How long before the event the earliest unfinished work was scheduled, or 0 if there was none. */
  readonly ms: number;
  readonly isSaturated: boolean;
}
