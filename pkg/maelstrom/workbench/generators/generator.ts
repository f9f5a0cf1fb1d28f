/** Operation generators and combinators. This is the subset of Jepsen's generators that the workloads need. */
import { type Random, pick } from '../../../core/random.ts';
import type { BigJson } from '../../json.ts';
import type { Op } from '../history.ts';

export interface Invocation {
  readonly f: string;
  readonly value: BigJson;
  readonly final?: true;
  /** Makes an `assign` operation rewind to the start of each log. */
  readonly seekToBeginning?: true;
}

/** An idle worker, which Jepsen calls a thread. */
export interface WorkerThread {
  /** Ranges from 0 to concurrency - 1. */
  readonly index: number;
  /** The worker's current process ID. The worker gets a new ID after any operation whose outcome is unknown. */
  readonly process: number;
  /** Milliseconds since the start of the run. */
  readonly nowMs: number;
}

/** A thread's next action: an operation, a wait, or undefined if the generator is exhausted. */
export type NextAction = Invocation | { readonly waitUntilMs: number } | undefined;

export interface Generator {
  next(thread: WorkerThread): NextAction;
  /** Called for every invocation and completion of a client operation. */
  observe?(op: Op): void;
}

/** Repeats the same operation forever. */
export function repeat(invocation: () => Invocation): Generator {
  return { next: invocation };
}

/** Picks each operation independently and uniformly at random from `invocations`. */
export function mix(invocations: readonly (() => Invocation)[], random: Random): Generator {
  return { next: () => pick(invocations, random)() };
}

/** Emits the operation once on each thread. */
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
