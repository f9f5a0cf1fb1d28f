/** Gossip on a graph must terminate on its own over TCP, as it does in the simulator. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';

describe('gossip on a graph over TCP', () => {
  it('doesn\'t spread a rumor over an edge that a "cut" fault has removed', async () => {
    const { measures } = await run<'gossip'>({
      experiment: 'gossip',
      nodes: { count: 4 },
      // The second rumor starts long after every node has been notified of the cut.
      gossip: {
        mode: 'push',
        topology: ['n2 <> n3', 'n3 <> n4'],
        messages: { count: 2, perSecond: 0.5 },
      },
      faults: { schedule: [{ fault: 'cut', edges: ['n3 <> n4'], atMs: 0 }] },
    });
    expect(measures.rumors?.graph?.cutOff).to.equal(3 + 2);
  });

  it('ends push-sum on a ring with estimates near the mean', async () => {
    const { measures } = await run<'gossip'>({
      experiment: 'gossip',
      nodes: { count: 4, inputs: [0, 1, 2, 5] },
      averaging: { protocol: 'push-sum', topology: 'ring', tolerance: 0.02 },
    });
    // Allow an error of 0.5, although the configured tolerance is 0.1 (2% of the range), because a delayed message can
    // still move an estimate after the master has decided to stop. test/sim/gossip/graphs.test.ts asserts the exact
    // limit.
    expect(measures.averaging?.distance).to.be.below(0.5);
    expect(measures.averaging?.settled).to.be.closeTo(2, 0.5);
  });
});
