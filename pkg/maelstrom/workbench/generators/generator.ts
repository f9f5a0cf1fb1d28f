/** Generators of operations, and their combinators. Source: Jepsen's generators, as far as the workloads need them. */
import { type Random, pick } from '../../../core/random.ts';
import type { Op } from '../history.ts';
import type { Invocation } from '../workloads/workload.ts';

/** An idle worker, which Jepsen calls a thread. */
export interface WorkerThread {
  /** From 0 to the concurrency - 1. */
  readonly index: number;
  /** Its current process. After each indefinite operation it gets a new one. */
  readonly process: number;
  /** Milliseconds since the start of the run. */
  readonly nowMs: number;
}

/** The next action of a thread: an operation, a wait, or undefined when nothing is left. */
export type NextAction = Invocation | { readonly waitUntilMs: number } | undefined;

export interface Generator {
  next(thread: WorkerThread): NextAction;
  /** Called for every start and end of a client operation. */
  observe?(op: Op): void;
}

/** Repeats the same operation forever. */
export function repeat(invocation: () => Invocation): Generator {
  return { next: invocation };
}

/** Chooses one of several operations each time, independently and with equal probability. */
export function mix(invocations: readonly (() => Invocation)[], random: Random): Generator {
  return { next: () => pick(invocations, random)() };
}

/** The same operation once per thread. */
export function eachThread(invocation: Invocation): Generator {
  const done = new Set<number>();
  return {
    next: ({ index }) => {
      if (done.has(index)) return undefined;
      done.add(index);
      return invocation;
    },
  };
}

export function isWait(next: NextAction): next is { readonly waitUntilMs: number } {
  return next !== undefined && 'waitUntilMs' in next;
}
