/** Real-time limits on user code. They're mutable so that tests can shorten them when testing code that hangs. */
export const userCodeTimeouts = {
  /** The time limit for one protocol step or one call to an averaging rule. Both normally take under 1 ms. */
  stepMs: 3000,
  /** The time limit for a response from an external program, which may be slow to start. */
  answerMs: 10_000,
  /** The load average per CPU above which a slow response doesn't necessarily mean that the program hung. */
  load: 2,
};

/** A task didn't return within its time limit. */
export class TimeLimitError extends Error {
  /** The CPU time used during the task, in milliseconds. It's low if the process was suspended or starved of CPU. */
  readonly ranMs: number;

  constructor(ranMs: number) {
    super(`The code didn't return within ${userCodeTimeouts.stepMs} ms`);
    this.ranMs = ranMs;
  }
}

/** How many times we extend a task's time limit when its process was starved of CPU. */
const RETRIES_MAX = 3;

/** Returns the time limit for the next attempt, or undefined if the task shouldn't be retried. */
export function extendedLimit(error: unknown, limitMs: number): number | undefined {
  const { stepMs } = userCodeTimeouts;
  const wasStarved = error instanceof TimeLimitError && error.ranMs < stepMs / 2;
  return wasStarved && limitMs < stepMs * 2 ** RETRIES_MAX ? 2 * limitMs : undefined;
}

export function loopText(): string {
  return `it didn't return within ${userCodeTimeouts.stepMs} ms and may be in an infinite loop`;
}
