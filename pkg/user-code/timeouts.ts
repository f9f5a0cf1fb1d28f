/** How long user code may take, in ms of real time. Mutable, so that tests of hanging code can shorten the limits. */
export const userCodeTimeouts = {
  /** For a step of a protocol, or a call of an averaging rule. Both normally take less than a millisecond. */
  stepMs: 3000,
  /** For an answer of an external program, which may be slow to start. */
  answerMs: 10_000,
  /** The load, in runnable processes per processor, above which a slow answer is no proof of a hang. */
  load: 2,
};

/** A task did not return within its time limit. */
export class TimeLimitError extends Error {
  /** For how long the processor worked meanwhile, in ms. A process that is stopped, or gets no turn, has little. */
  readonly ranMs: number;

  constructor(ranMs: number) {
    super(`it did not return within ${userCodeTimeouts.stepMs} ms`);
    this.ranMs = ranMs;
  }
}

/** How often a task gets more time, if its process hardly ran. */
const RETRIES_MAX = 3;

/** The time limit for the next attempt; undefined if the task has had its time. */
export function extendedLimit(error: unknown, limitMs: number): number | undefined {
  const { stepMs } = userCodeTimeouts;
  const wasStarved = error instanceof TimeLimitError && error.ranMs < stepMs / 2;
  return wasStarved && limitMs < stepMs * 2 ** RETRIES_MAX ? 2 * limitMs : undefined;
}

export function loopText(): string {
  return `it did not return within ${userCodeTimeouts.stepMs} ms: is there a loop without end?`;
}
