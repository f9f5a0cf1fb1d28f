/**
 * Groups quick jobs into batches, because a message to a worker costs a fifth as much as a small run. A batch that
 * turns out to be slow is cut short, so that the other workers can share its remaining jobs.
 */
import { errorCode } from '../../core/errors.ts';

/** A worker starts no further jobs from its batch after this long. */
const BATCH_MS_MAX = 100;
const BATCH_JOBS_MAX = 16;

/** A worker's response to a batch. */
export interface BatchOutcome<R> {
  /** The results of the jobs that finished, which are the first jobs in the batch. */
  readonly results: readonly R[];
  readonly elapsedMs: number;
  /** Set if the next job threw. An error loses its name and code when it's copied to another thread. */
  readonly thrown?: { readonly error: unknown; readonly name: string; readonly code: string };
}

/** Runs jobs in order until all have finished, one throws, or the time is up. Always starts the first job. */
export async function runBatch<J, R>(
  jobs: readonly J[],
  run: (job: J) => Promise<R>,
  now: () => number,
): Promise<BatchOutcome<R>> {
  const start = now();
  const results: R[] = [];
  try {
    for (const job of jobs) {
      results.push(await run(job));
      if (now() - start > BATCH_MS_MAX) break;
    }
    return { results, elapsedMs: now() - start };
  } catch (error) {
    const name = error instanceof Error ? error.name : 'Error';
    return { results, elapsedMs: now() - start, thrown: { error, name, code: errorCode(error) } };
  }
}

/** Hands out jobs in batches, whose size follows the speed of the latest jobs. */
export class BatchQueue<J> {
  readonly #jobs: Iterator<J>;
  /** The jobs from batches that were cut short. They may all be slow, so they're handed out one at a time. */
  readonly #returned: J[] = [];
  readonly #endsBatch: (job: J) => boolean;
  #size = 1;

  /** @param endsBatch Whether a job's result can make the later jobs unnecessary. */
  constructor(jobs: Iterator<J>, endsBatch: (job: J) => boolean = () => false) {
    this.#endsBatch = endsBatch;
    this.#jobs = jobs;
  }

  /** Returns an empty batch if no jobs are waiting. A running batch can still return some. */
  take(): readonly J[] {
    if (this.#returned.length > 0) return this.#returned.splice(0, 1);
    const batch: J[] = [];
    while (batch.length < this.#size) {
      const next = this.#jobs.next();
      if (next.done === true) break;
      batch.push(next.value);
      if (this.#endsBatch(next.value)) break;
    }
    return batch;
  }

  /** Takes back the jobs that a worker didn't start. */
  finish(batch: readonly J[], { results, elapsedMs }: BatchOutcome<unknown>): void {
    this.#returned.push(...batch.slice(results.length));
    // Aim for half of the time limit, so that few batches are cut short.
    const fitting = Math.floor((results.length * BATCH_MS_MAX) / (2 * Math.max(1, elapsedMs)));
    this.#size = Math.max(1, Math.min(fitting, 2 * this.#size, BATCH_JOBS_MAX));
  }
}
