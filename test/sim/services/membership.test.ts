/** Membership in the services library, tested on simulated nodes in virtual time. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../pkg/core/random.ts';
import { linkRules } from '../../../pkg/faults/link-rules.ts';
import type { SimClusterOptions } from '../../support/services/sim-cluster.ts';
import type { MemberChange } from '../../../pkg/services/api.ts';
import { awaitResponse, valueOf, type Member } from '../../support/services/cluster.ts';
import {
  membershipSuite,
  type MembershipFixture,
} from '../../support/services/membership-suite.ts';
import { SimulatedCluster } from '../../support/services/simulated.ts';

type Told = readonly [observer: string, change: MemberChange];

async function crowd(
  count: number,
  options: Partial<SimClusterOptions> = {},
): Promise<
  MembershipFixture & { readonly told: readonly Told[]; readonly cluster: SimulatedCluster }
> {
  const told: Told[] = [];
  const cluster = new SimulatedCluster({
    membership: true,
    onMember: (observer, change) => told.push([cluster.sidOf(observer), change]),
    ...options,
  });
  const members: Member[] = [];
  for (let i = 0; i < count; i++) members.push(await cluster.start());
  const [first, ...rest] = members;
  if (first === undefined) throw new Error('no node was started');
  const others = rest.map(({ node }) => node);
  for (const node of others) void first.local.groups.add('all', node);
  const { sim } = cluster;
  return {
    cluster,
    first,
    others,
    told,
    get changes() {
      return told.filter(([observer]) => observer === first.sid).map(([, change]) => change);
    },
    now: () => sim.now,
    kill: (node) => Promise.resolve(sim.kill(node)),
    pause: (node) => Promise.resolve(sim.pause(node)),
    resume: (node) => Promise.resolve(sim.resume(node)),
    revive: (node) => Promise.resolve(void sim.start(node)),
    end: () => cluster.end(),
  };
}

describe("the services library's membership in the simulator", () => {
  membershipSuite((count) => crowd(count), 15_000);

  it("keeps a node that's busy for several seconds, and includes it in group calls", async () => {
    const { cluster, first, others, told, pause, resume } = await crowd(4);
    cluster.sim.until(() => false, 5000);
    const [busy] = others;
    if (busy === undefined) throw new Error('unreachable');
    const remote = { service: 'status', method: 'get', timeoutMs: 10_000 };
    for (const busyMs of [1500, 3000, 9000]) {
      // Simulate a busy node by pausing it, which looks the same to its peers.
      await pause(busy);
      cluster.sim.until(() => false, busyMs - 1000);
      const answer = awaitResponse(cluster, (take) =>
        first.group('all')?.comm.send(['port'], remote, take),
      );
      cluster.sim.until(() => false, 1000);
      await resume(busy);
      const { error, value } = await answer;
      expect(error).to.deep.equal({});
      expect(Object.keys(Object(value))).to.have.length(4);
    }
    expect(told.map(([, { state }]) => state)).to.not.include('dead');
    await cluster.end();
  });

  it('keeps a silent node in the group while a call to it is pending, and restores a removed node when it responds', async () => {
    const { cluster, first, others, pause, resume } = await crowd(3);
    cluster.sim.until(() => false, 5000);
    const [busy] = others;
    if (busy === undefined) throw new Error('unreachable');
    const seen = async (): Promise<number> => {
      const all = await valueOf(cluster, (take) => first.local.groups.get('all', take));
      return Object.keys(Object(all)).length;
    };
    for (const [timeoutMs, meanwhile] of [
      [60_000, 3],
      [1000, 2],
    ] as const) {
      await pause(busy);
      const remote = { node: busy, service: 'status', method: 'get', timeoutMs };
      const call = () =>
        awaitResponse(cluster, (take) => first.local.comm.send(['port'], remote, take));
      const before = call();
      cluster.sim.until(() => false, 40_000);
      expect(await seen()).to.equal(meanwhile);
      await resume(busy);
      await Promise.all([before, call()]);
      expect(await seen()).to.equal(3);
    }
    await cluster.end();
  });

  it('becomes quiescent when a node has no peers', async () => {
    const { cluster } = await crowd(1);
    const before = cluster.sim.now;
    expect(
      cluster.sim.until(() => false, 60_000),
      'the node never becomes quiescent',
    ).to.equal(false);
    expect(cluster.sim.now - before).to.be.at.most(1000);
  });

  it('declares no live node dead at 10% message loss', async () => {
    const random = Random.fromSeed(7);
    const faults = {
      delay: { kind: 'constant', ms: 0 },
      loss: 0.1,
      duplicate: 0,
      reorder: 0,
    } as const;
    const { cluster, told } = await crowd(8, {
      seed: 3,
      rulesTo: (from, to) => linkRules(faults, random, { from, to }),
    });
    cluster.sim.until(() => false, 60_000);
    const states = told.map(([, { state }]) => state);
    expect(states.filter((state) => state === 'alive').length).to.be.at.least(8 * 7);
    expect(states).to.not.include('dead');
    await cluster.end();
  });

  it('notifies every surviving node of a crash exactly once, within 5 s', async () => {
    const { cluster, others, told, kill } = await crowd(12);
    cluster.sim.until(() => false, 5000);
    const [dead] = others;
    if (dead === undefined) throw new Error('unreachable');
    await kill(dead);
    cluster.sim.until(() => false, 5000);
    const sid = cluster.sidOf(dead);
    const observers = told.filter(([, change]) => change.sid === sid && change.state === 'dead');
    expect(new Set(observers.map(([observer]) => observer)).size).to.equal(11);
    expect(told.filter(([, { state }]) => state === 'dead')).to.have.length(11);
  });
});
