/** A trial skips the work of preparing its records for storage, which must not change what it finds. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { measure, simRunner } from '../../../pkg/lab/search/trial.ts';
import { forSeeds } from '../../support/effort.ts';
import { BASE_EXPERIMENTS } from '../../support/experiments/base-experiments.ts';

describe('a run that stays in memory', () => {
  const inMemory = simRunner(false, { countMessages: true });
  const observed = simRunner(false, { countMessages: true, observe: () => undefined });

  for (const [name, experiment] of Object.entries(BASE_EXPERIMENTS)) {
    it(`has the checks and metrics of one whose records are read: ${name}`, async () => {
      const config = configOf(experiment, { folder: '.' });
      const seeds: number[] = [];
      forSeeds(20, (seed) => seeds.push(seed));
      for (const seed of seeds) {
        const [one, other] = [await inMemory(config, seed), await observed(config, seed)];
        expect(measure(one), `seed ${seed}`).to.deep.equal(measure(other));
        expect(measure(one).measured['traffic.bytes']).to.satisfy(
          (bytes: unknown) => bytes !== 0 || name.includes('sums'),
        );
        expect(one.judgement, `seed ${seed}`).to.deep.equal(other.judgement);
      }
    });
  }
});
