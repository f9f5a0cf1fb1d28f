/** What was learned while nodes were in trouble must not slow them down once they are not. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { simulateGossip } from '../../support/gossip/simulate-gossip.ts';

describe('reliable gossip after all nodes were busy', () => {
  it('brings everybody what was lost within 8 s, where 30 % of messages are lost, in 4 seeds', async () => {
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
