/**
 * Reliable gossip when the fan-out covers the whole group. Each origin sends its rumors directly to every node, and
 * control messages piggyback on rumors. Packets take 0.2 to 2 ms.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../pkg/core/random.ts';
import { forSeeds } from '../../support/effort.ts';
import {
  copiesPerDelivery,
  expectComplete,
  expectDeliveredOnce,
  pick,
  publishMany,
  publishSome,
  reliableRig,
} from '../../support/gossip/reliable-gossip.ts';
import { RELIABLE_DEFAULTS } from '../../../pkg/algorithms/gossip/reliable/settings.ts';

type Options = NonNullable<Parameters<typeof reliableRig>[1]>;

const { askMs, graftMs, paceMsMax } = RELIABLE_DEFAULTS;

function directRig(seed: number, options: Options = {}): ReturnType<typeof reliableRig> {
  return reliableRig(seed, { fanOut: { kind: 'fixed', peers: 63 }, ...options });
}

type Rig = ReturnType<typeof directRig>;

/** Publishes 50 rumors per second, with the nodes taking turns as the origin. */
function publishInTurn(rig: Rig, count: number): void {
  for (let i = 0; i < count; i++) {
    const from = rig.ids[i % rig.ids.length];
    if (from !== undefined) publishMany(rig, from, 1, 20);
  }
}

/** Publishes a final rumor while one node is briefly partitioned, and returns how long it took to reach every node. */
function mendedAfter(rig: Rig, random: Random): number {
  const [origin = pick(random, rig.ids), ...others] = rig.ids;
  rig.switch.set([
    { action: { kind: 'partition', direction: 'both' }, nodes: [pick(random, others)] },
  ]);
  const [rumor, at] = [rig.publish(origin), rig.now];
  rig.runFor(15);
  rig.switch.set([]);
  rig.runFor(3000);
  expectDeliveredOnce(rig, rumor, rig.ids);
  expectComplete(rig, rumor, rig.ids);
  return Math.max(...rig.of('deliver', rumor).map((heard) => heard.at)) - at;
}

describe('reliable gossip with a fan-out that covers every node', () => {
  it('sends about one payload per delivery, and at most 1.15 messages of any type per delivery', () => {
    for (const n of [10, 20]) {
      const rig = directRig(1, { n });
      publishInTurn(rig, 50);
      const sentBefore = [...rig.sent.values()].reduce((sum, count) => sum + count, 0);
      const copies = copiesPerDelivery(rig);
      publishInTurn(rig, 150);
      const sent = [...rig.sent.values()].reduce((sum, count) => sum + count, 0) - sentBefore;
      expect(copies()).to.be.within(0.99, 1.01);
      expect(sent / (150 * (n - 1)), 'messages per delivery').to.be.at.most(1.15);
      rig.runFor(2000);
      expect(rig.of('complete').length).to.equal(200);
    }
  });

  it('notifies the origin within 15 ms that a single rumor has reached every node', () => {
    const rig = directRig(1, { n: 20 });
    rig.runFor(5000);
    const [rumor, at] = [rig.publish(pick(Random.fromSeed(1), rig.ids)), rig.now];
    rig.runFor(1000);
    expectComplete(rig, rumor, rig.ids);
    expect((rig.of('complete', rumor)[0]?.at ?? Infinity) - at).to.be.at.most(15);
  });

  for (const loss of [0.1, 0.25]) {
    it(`delivers each rumor to every node exactly once and reports completion at ${100 * loss}% loss`, () => {
      forSeeds(30, (seed, random) => {
        const n = 2 + random.integer(14);
        const [duplicate, reorder] = [random.chance(0.5) ? 0.25 : 0, random.chance(0.5) ? 0.3 : 0];
        const rig = directRig(seed, { n, faults: { loss, duplicate, reorder } });
        const rumors = publishSome(rig, random);
        rig.runOut();
        for (const rumor of rumors) {
          expectDeliveredOnce(rig, rumor, rig.ids);
          expectComplete(rig, rumor, rig.ids);
        }
      });
    });
  }

  it('sends at most 1.25 payloads per delivery at 10% loss', () => {
    const rig = directRig(1, { n: 20, faults: { loss: 0.1 } });
    publishInTurn(rig, 50);
    const copies = copiesPerDelivery(rig);
    publishInTurn(rig, 150);
    rig.runFor(5000);
    // 10% of the payloads must be resent, and so must 10% of the retransmissions, so expect at least 1.1 copies.
    expect(copies()).to.be.within(1.1, 1.25);
    expect(rig.of('complete').length).to.equal(200);
  });

  it('repairs a lost final rumor without a pacing delay when traffic is light', () => {
    forSeeds(15, (seed, random) => {
      const rig = directRig(seed, { n: 20, settings: { syncMs: 1e9 } });
      rig.runFor(5000);
      expect(mendedAfter(rig, random)).to.be.at.most(1.5 * askMs + 6);
    });
  });

  it('adds at most paceMsMax to the repair time when the last rumor in a steady stream is lost', () => {
    forSeeds(15, (seed, random) => {
      const rig = directRig(seed, { n: 20, settings: { syncMs: 1e9 } });
      const [origin = pick(random, rig.ids)] = rig.ids;
      publishMany(rig, origin, 50, 20);
      // The origin requests missing acks once they're all due. The bound allows another 25 ms for its polling interval,
      // and 25 ms for the quiet period after an ack.
      expect(mendedAfter(rig, random)).to.be.at.most(1.5 * askMs + paceMsMax + 6);
    });
  });

  it("repairs a lost rumor using announcements piggybacked on other nodes' rumors", () => {
    forSeeds(10, (seed, random) => {
      const rig = directRig(seed, { n: 20, settings: { syncMs: 1e9 } });
      publishInTurn(rig, 50);
      const [origin = pick(random, rig.ids), straggler = origin] = random.shuffle(rig.ids);
      rig.switch.set([{ action: { kind: 'partition', direction: 'both' }, nodes: [straggler] }]);
      const [rumor, at] = [rig.publish(origin), rig.now];
      rig.runFor(5);
      rig.switch.set([]);
      publishInTurn(rig, 20);
      const last = Math.max(...rig.of('deliver', rumor).map((heard) => heard.at));
      expectDeliveredOnce(rig, rumor, rig.ids);
      // Announcements go out in batches of up to eight, so allow time for eight more rumors, published 20 ms apart.
      expect(last - at).to.be.at.most(8 * 20 + graftMs);
    });
  });

  it('delivers to either all or none of the surviving nodes when the origin crashes mid-broadcast', () => {
    const reached = new Set<number>();
    forSeeds(60, (seed, random) => {
      const rig = directRig(seed, { n: 12, faults: { loss: random.chance(0.5) ? 0.5 : 0 } });
      const origin = pick(random, rig.ids);
      const rumor = rig.publish(origin);
      rig.runFor(random.uniform(0, 2));
      rig.kill(origin);
      rig.runFor(random.uniform(500, 3000));
      rig.tellPeers(rig.living());
      rig.runOut();
      const heard = rig.whoDelivered(rumor);
      if (heard.length > 0) expectDeliveredOnce(rig, rumor, rig.living());
      reached.add(heard.length);
    });
    expect(reached).to.include(11);
  });

  it('eventually delivers a rumor to every node even if its origin knew only one peer when publishing', () => {
    forSeeds(20, (seed, random) => {
      const rig = reliableRig(seed, { n: 10 });
      const pair = rig.ids.slice(0, 2);
      rig.tellPeers(pair, pair);
      const rumors = publishSome(rig, random, pair);
      rig.tellPeers(rig.ids);
      rig.runFor(10_000);
      for (const rumor of rumors) expectDeliveredOnce(rig, rumor, rig.ids);
    });
  });

  it("doesn't rebroadcast a node's earlier rumor after that node restarts", () => {
    const rig = directRig(1, { n: 10 });
    const [dead = pick(Random.fromSeed(1), rig.ids)] = rig.ids;
    const rumor = rig.publish(dead);
    rig.runFor(1000);
    rig.kill(dead);
    rig.add(dead);
    rig.runFor(5000);
    expect(rig.whoDelivered(rumor)).to.include(dead);
    // Nine copies for the original broadcast, plus one for the restarted process.
    expect(rig.count('rumor')).to.equal(10);
  });
});
