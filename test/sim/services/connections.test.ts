/**
 * How many connections a group takes whose nodes gossip. Each costs both ends some milliseconds, so among many
 * nodes one for each pair keeps a machine busy for so long that healthy ones do not answer in time.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { groupOf, type Member } from '../../support/services/cluster.ts';
import { SimulatedCluster } from '../../support/services/simulated.ts';

const RUMORS = 30;

/** Nodes that know each other, and those pairs of them that have spoken: each pair takes a connection. */
async function crowd(n: number): Promise<{
  readonly cluster: SimulatedCluster;
  readonly members: readonly Member[];
  readonly pairs: ReadonlySet<string>;
}> {
  const pairs = new Set<string>();
  const cluster = new SimulatedCluster({
    membership: true,
    rulesTo: (from, to) => {
      pairs.add(from < to ? `${from} ${to}` : `${to} ${from}`);
      return [];
    },
  });
  const members: Member[] = [];
  for (let i = 0; i < n; i++) members.push(await cluster.start());
  const [first, ...others] = members;
  for (const { node } of others) void first?.local.groups.add('all', node);
  cluster.sim.until(() => false, 10_000);
  return { cluster, members, pairs };
}

describe('connections', () => {
  // From 65 nodes on an origin does not tell all others itself.
  for (const n of [40, 66]) {
    it(`are made by the origin of rumors to ${n}, not by those that hear them`, async () => {
      const { cluster, members, pairs } = await crowd(n);
      let heard = 0;
      for (const { local } of members) void local.routes.put({ hear: () => heard++ }, 'ear');
      const before = pairs.size;
      for (let i = 0; i < RUMORS; i++) {
        void members[0]?.group('all')?.gossip.send([], { service: 'ear', method: 'hear' });
        cluster.sim.until(() => false, 100);
      }
      cluster.sim.until(() => false, 10_000);
      expect(heard).to.equal(RUMORS * (n - 1));
      expect(pairs.size - before).to.be.at.most(n);
      await cluster.end();
    });
  }

  it('are made with anybody in a group that nodes see differently, so that all of it hear', async () => {
    const { cluster, members } = await crowd(41);
    const heard = new Set<string>();
    // The last one is known to one other, and not to the origin.
    members.forEach(({ sid, local }, i) => {
      const seen = i === 1 ? members : members.slice(0, -1);
      void local.groups.put('crew', groupOf(seen));
      void local.routes.put({ hear: () => void heard.add(sid) }, 'ear');
    });
    cluster.sim.until(() => false, 1000);
    void members[0]?.group('crew')?.gossip.send([], { service: 'ear', method: 'hear' });
    cluster.sim.until(() => false, 50_000);
    expect(heard.size).to.equal(40);
    await cluster.end();
  });
});
