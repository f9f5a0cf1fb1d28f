import { expect } from 'chai';
import { describe, it } from 'mocha';
import { LabError } from '../../../../pkg/core/errors.ts';
import { BatchQueue, runBatch } from '../../../../pkg/lab/search/batches.ts';

/**
 * Runs jobs in virtual time. Each job is represented by its duration in ms, and a job with a negative duration throws.
 */
function runDurations(jobs: readonly number[]) {
  let now = 0;
  const run = async (ms: number): Promise<number> => {
    if (ms < 0) throw new LabError('ERR_PROTOCOL', 'broken');
    now += ms;
    return ms;
  };
  return runBatch(jobs, run, () => now);
}

/** Simulates the worker pool by giving each batch to the first free worker. */
async function schedule(jobs: readonly number[], workers: number) {
  const queue = new BatchQueue(jobs.values());
  const running: { readonly endsAt: number; readonly finish: () => void }[] = [];
  const finished: number[] = [];
  let [now, batches] = [0, 0];
  for (;;) {
    const batch = running.length < workers ? queue.take() : [];
    if (batch.length > 0) {
      const outcome = await runDurations(batch);
      batches += 1;
      finished.push(...outcome.results);
      running.push({ endsAt: now + outcome.elapsedMs, finish: () => queue.finish(batch, outcome) });
      running.sort((a, b) => a.endsAt - b.endsAt);
      continue;
    }
    const next = running.shift();
    if (next === undefined) return { totalMs: now, batches, finished };
    now = next.endsAt;
    next.finish();
  }
}

const times = (count: number, ms: number): number[] => Array.from({ length: count }, () => ms);

describe('job batching', () => {
  it('keeps the results of finished jobs when a later job in the batch throws', async () => {
    const { results, thrown } = await runDurations([1, 2, -1, 3]);
    expect(results).to.deep.equal([1, 2]);
    expect(thrown).to.include({ name: 'LabError', code: 'ERR_PROTOCOL' });
  });

  it('groups quick jobs together but gives each slow job its own batch', async () => {
    expect((await schedule(times(1000, 2), 2)).batches).to.be.below(80);
    expect((await schedule(times(50, 200), 2)).batches).to.equal(50);
  });

  it('spreads slow jobs across the workers, no matter how many quick jobs come first', async () => {
    for (let quick = 0; quick < 200; quick++) {
      const jobs = [...times(quick, 1), ...times(16, 10_000)];
      const { totalMs, finished } = await schedule(jobs, 4);
      expect(finished.toSorted((a, b) => a - b)).to.deep.equal(jobs);
      // With 4 workers, 16 slow jobs take at least 4 x 10 s. Allow another 10 s, because the first slow job can hold up
      // the rest of its batch.
      expect(totalMs, `after ${quick} quick jobs`).to.be.at.most(5 * 10_000 + quick);
    }
  });
});
