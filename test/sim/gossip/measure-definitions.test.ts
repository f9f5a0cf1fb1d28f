/** Metrics must match their definitions and cover all nodes for the whole run. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { simulated } from '../../support/experiments/simulated-kind.ts';

/** Returns how long the other four nodes took to detect that n2 had stopped. */
async function detectionOfN2(...schedule: readonly object[]) {
  const fields = { nodes: { count: 5 }, membership: {}, faults: { schedule } };
  return (await simulated('gossip', fields)).measures.membership?.detectionMs['n2'];
}

/** Returns the messages sent per delivery when nodes stop spreading a rumor after `counter` redundant attempts. */
async function cost(counter: number): Promise<number> {
  const gossip = { mode: 'pull', roundMs: 100, stop: { counter }, messages: { count: 4 } };
  const { measures } = await simulated('gossip', { nodes: { count: 100 }, gossip });
  return measures.rumors?.payloadsPerDelivery ?? 0;
}

describe('gossip experiments', () => {
  it('count partitioned nodes as not having received the rumor', async () => {
    const { measures, verdict } = await simulated('gossip', {
      nodes: { count: 6 },
      gossip: { messages: { count: 12, perSecond: 20 } },
      faults: { schedule: [{ fault: 'partition', nodes: ['n1', 'n2', 'n3'], atMs: 0 }] },
    });
    expect(verdict).to.equal('pass');
    expect(measures.rumors).to.include({ coverage: 0.5, all: 0 });
  });

  it('measure crash detection time despite an unrelated fault, but not at a paused observer', async () => {
    const crash = { fault: 'crash', nodes: ['n2'], atMs: 0 };
    const later = { fault: 'delay', atMs: 2900, forMs: 10, ms: 1 };
    const stopped = { fault: 'pause', nodes: ['n5'], atMs: 500, forMs: 7500 };
    const alone = await detectionOfN2(crash);
    expect(alone?.max).to.be.within(500, 3000);
    expect(await detectionOfN2(crash, later)).to.deep.equal(alone);
    expect((await detectionOfN2(crash, stopped))?.max).to.be.within(500, 3000);
  });

  it('count all messages for a rumor, including those sent after every node has received it', async () => {
    // Demers et al. 1987, table 3, reports 2.7, 4.5, and 6.1 messages per site.
    expect(await cost(1)).to.be.closeTo(2.7, 0.3);
    expect(await cost(3)).to.be.closeTo(6.1, 0.5);
  });

  it('measure a push-sum convergence factor that matches the theoretical value', async () => {
    const { measures } = await simulated('gossip', {
      nodes: { count: 200, inputs: { uniform: { min: 0, max: 1 } } },
      averaging: { protocol: 'push-sum', cycles: 10 },
    });
    const squares = measures.averaging?.imbalance ?? [];
    const factor = ((squares[10] ?? 0) / (squares[0] ?? 1)) ** (1 / 10);
    expect(factor).to.be.closeTo(3 - 2 * Math.exp(1 / 4), 0.03);
  });

  it('meet the coverage target set by fanOut.missing, even with 30% message loss', async () => {
    const { measures } = await simulated('gossip', {
      nodes: { count: 80 },
      network: { loss: 0.3 },
      gossip: { mode: 'spec', fanOut: { missing: 0.01 }, messages: { count: 50, perSecond: 100 } },
    });
    expect(measures.rumors?.all).to.be.at.least(0.98);
  });

  it('report delivery times even with 2,000 nodes', async () => {
    const gossip = { mode: 'push', messages: { count: 2 } };
    const { measures } = await simulated('gossip', { nodes: { count: 2000 }, gossip });
    expect(measures.rumors?.lastDeliveryMs?.max).to.be.above(0);
  });

  it('pass when one of two nodes crashes and the other detects it', async () => {
    const schedule = [{ fault: 'crash', nodes: ['n2'], atMs: 0 }];
    const fields = { nodes: { count: 2 }, membership: {}, faults: { schedule } };
    expect((await simulated('gossip', fields)).verdict).to.equal('pass');
  });
});
