/**
 * Runs the jobs of a test's searches and sweeps in the test's own thread, whose simulator is already optimized. A new
 * worker needs a second or two for that, which is more than most of these tests need in all. Unit tests, commands in
 * other processes, external programs, and `test:long` still get real workers. Loaded by `test/mocha/base.cjs`.
 */
import { EventEmitter } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import threads, { type WorkerOptions } from 'node:worker_threads';
import type { Context } from 'mocha';
import { externalProgramOf } from '../../pkg/kinds/kind-lookup.ts';
import { rememberPilots } from '../../pkg/lab/pilot/pilot-run.ts';
import { runBatch } from '../../pkg/lab/search/batches.ts';
import { runJob, runnerFor, type Job } from '../../pkg/lab/search/job.ts';
import { quickOrLong } from './effort.ts';
import { REPO_ROOT } from './repository.ts';

const { Worker } = threads;

class InThreadWorker extends EventEmitter {
  readonly #start: () => threads.Worker;
  readonly #stop = new AbortController();
  #real: threads.Worker | undefined;
  #work: Promise<unknown> | undefined;

  constructor(file: string, options: WorkerOptions) {
    super();
    this.#start = () => new Worker(file, options);
    // esbuild has a worker too.
    if (!file.endsWith('worker.js')) return this.#start() as never;
    rememberPilots();
  }

  postMessage(jobs: readonly Job[] | 'exit'): void {
    if (jobs !== 'exit' && jobs.every(({ config }) => externalProgramOf(config) === undefined)) {
      const batch = runBatch(structuredClone(jobs), this.#run, () => performance.now());
      this.#work = batch.then((outcome) => this.emit('message', structuredClone(outcome)));
      return;
    }
    if (this.#real === undefined) {
      this.#real = this.#start();
      for (const name of ['message', 'error', 'exit'])
        this.#real.on(name, (value) => this.emit(name, value));
    }
    this.#real.postMessage(jobs);
  }

  async terminate(): Promise<void> {
    this.#stop.abort();
    await Promise.all([this.#work, this.#real?.terminate()]);
  }

  readonly #run = (job: Job) => {
    const run = runnerFor(job);
    return runJob(job, async (config, seed) => {
      await new Promise(setImmediate);
      this.#stop.signal.throwIfAborted();
      return run(config, seed);
    });
  };
}

export const mochaHooks = {
  beforeEach(this: Context) {
    const isUnit = this.currentTest!.file!.startsWith(join(REPO_ROOT, 'test/unit'));
    const wanted = quickOrLong(isUnit, true) ? Worker : InThreadWorker;
    if (threads.Worker === wanted) return;
    Object.assign(threads, { Worker: wanted });
    syncBuiltinESMExports();
  },
};
