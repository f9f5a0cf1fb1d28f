/** Compares screening with ordinary runs of the same seeds. */
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { runJob } from '../../../pkg/lab/search/job.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { expect } from 'chai';
import { screeningObstacle } from '../../../pkg/lab/search/options.ts';

const seedsUpTo = (length: number) => Array.from({ length }, (_, index) => index + 1);

/** Returns the seeds that got a full run, with their results. */
function runSeeds(config: ExperimentConfig, seeds: readonly number[], screens: boolean) {
  const job = { swarm: false, fast: false, measured: false, untilFailure: false, lean: true };
  return runJob({ ...job, config, seeds, screens }, simRunner(false));
}

export async function compareScreening(config: ExperimentConfig, count: number) {
  expect(screeningObstacle(config)).to.equal(undefined);
  // A job's first seed always gets a full run, so seed 0 isn't compared.
  const seeds = [0, ...seedsUpTo(count)];
  const ordinary = (await runSeeds(config, seeds, false)).slice(1);
  const flagged = (await runSeeds(config, seeds, true)).slice(1).map(({ seed }) => seed);
  const seedsWith = (wanted: string) =>
    ordinary.filter(({ verdict }) => verdict === wanted).map(({ seed }) => seed);
  return {
    failed: seedsWith('fail'),
    overlooked: seedsWith('fail').filter((seed) => !flagged.includes(seed)),
    needless: seedsWith('pass').filter((seed) => flagged.includes(seed)),
  };
}
