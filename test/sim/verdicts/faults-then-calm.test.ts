/** Timeouts that adapted while nodes were overloaded must not slow recovery after the overload ends. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { simulateGossip } from '../../support/gossip/simulate-gossip.ts';

describe('reliable gossip after every node was overloaded', () => {
  it('delivers every rumor to every node within 8 s at 30% message loss', async () => {
    const busyMs = 6000;
    const text = `
      experiment: gossip
      engine: sim
      nodes: { count: 20 }
      gossip: { messages: { count: 200, perSecond: 50, from: [n1, n11] }, settleMs: 40000 }
      network: { delayMs: { min: 0, max: 5 }, loss: 0.3 }
      faults: { schedule: [{ fault: burn, nodes: all, atMs: 0, forMs: ${busyMs} }] }`;
    for (const seed of [1, 2, 3, 4]) {
      const { records } = await simulateGossip(text, seed);
      const heard = records.filter(({ kind }) => kind === 'deliver').map(({ at }) => at);
      expect(heard, `seed ${seed}`).to.have.length(200 * 19);
      expect(Math.max(...heard), `seed ${seed}`).to.be.at.most(busyMs + 8000);
    }
  });
});
