import { expect } from 'chai';
import { describe, it } from 'mocha';
import { expectedShares } from '../../../../../pkg/algorithms/gossip/theory/averaging-on-graph.ts';
import { leastShares } from '../../../../../pkg/algorithms/gossip/theory/least-shares.ts';
import { randomRegular } from '../../../../../pkg/algorithms/topology/random-graphs.ts';
import { Random } from '../../../../../pkg/core/random.ts';
import { forSeeds } from '../../../../support/effort.ts';

describe('leastShares', () => {
  for (const protocol of ['push-sum', 'push-pull', 'pairwise'] as const) {
    it(`is a lower bound on expectedShares() in every cycle of ${protocol} averaging`, () => {
      forSeeds(20, (seed, random) => {
        const graph = randomRegular(12, 2 + random.integer(4), random);
        const inputs = graph.map(() => random.uniform(-5, 5));
        const [least = [], expected = []] = [leastShares, expectedShares].map((shares) =>
          shares({ protocol, graph, inputs, cycles: 10, random: Random.fromSeed(seed) }),
        );
        expect([least.length, expected.length]).to.deep.equal([11, 11]);
        for (const [cycle, share] of least.entries())
          expect(share)
            .to.be.above(0)
            .and.at.most(expected[cycle]! * (1 + 1e-6));
      });
    });
  }
});
