/** Model-based tests that run random service operations on simulated nodes. */
import { describe, it } from 'mocha';
import { runModel } from '../../support/services/model.ts';
import { SimulatedCluster } from '../../support/services/simulated.ts';

describe('random operations on the services in the simulator', () => {
  for (const seed of [1, 2, 3, 4, 5, 6]) {
    it(`agree with the model (seed ${seed})`, async () => {
      const cluster = new SimulatedCluster({ seed, membership: true });
      await runModel(cluster, seed, 60);
      await cluster.end();
    });
  }
});
