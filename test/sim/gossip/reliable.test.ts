/**
 * Reliable gossip in the simulator. Every reachable node delivers every rumor exactly once, and the origin learns when
 * delivery is complete. Packets take 0.2 to 2 ms unless a test says otherwise.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../pkg/core/random.ts';
import { watchedBy } from '../../../pkg/algorithms/membership/rings.ts';
import { forSeeds } from '../../support/effort.ts';
import {
  copiesPerDelivery,
  expectComplete,
  expectDeliveredOnce,
  expectNoEarlyCompletion,
  pick,
  publishMany,
  publishSome,
  reliableRig,
} from '../../support/gossip/reliable-gossip.ts';

describe('reliable gossip', () => {
  describe('when messages are lost, duplicated, and reordered', () => {
    for (const loss of [0, 0.1, 0.25]) {
      it(`delivers each rumor to every node exactly once and reports completion at ${100 * loss}% loss`, () => {
        forSeeds(60, (seed, random) => {
          const n = 2 + random.integer(14);
          const duplicate = random.chance(0.5) ? 0.25 : 0;
          const reorder = random.chance(0.5) ? 0.3 : 0;
          const rig = reliableRig(seed, { n, faults: { loss, duplicate, reorder } });
          const rumors = publishSome(rig, random);
          rig.runOut();
          for (const rumor of rumors) {
            expectDeliveredOnce(rig, rumor, rig.ids);
            expectComplete(rig, rumor, rig.ids);
          }
        });
      });
    }

    it("doesn't mark a rumor complete while all acks are being lost", () => {
      forSeeds(20, (seed) => {
        const rig = reliableRig(seed, { n: 5 });
        const [origin = pick(Random.fromSeed(1), rig.ids), ...others] = rig.ids;
        rig.switch.set([{ action: { kind: 'partition', direction: 'in' }, nodes: [origin] }]);
        const rumor = rig.publish(origin);
        rig.runFor(5000);
        expectDeliveredOnce(rig, rumor, others);
        expect(rig.of('complete')).to.deep.equal([]);
        rig.switch.set([]);
        rig.runOut();
        expectComplete(rig, rumor, others);
      });
    });
  });

  describe('when the origin crashes mid-broadcast', () => {
    it('delivers the rumor to either all or none of the surviving nodes', () => {
      const reached: number[] = [];
      forSeeds(120, (seed, random) => {
        const rig = reliableRig(seed, { n: 12, faults: { loss: random.chance(0.5) ? 0.5 : 0 } });
        const origin = pick(random, rig.ids);
        const rumor = rig.publish(origin);
        rig.runFor(random.uniform(0, 3));
        rig.kill(origin);
        rig.runFor(random.uniform(500, 3000));
        rig.tellPeers(rig.living());
        rig.runOut();
        const heard = rig.whoDelivered(rumor);
        if (heard.length > 0) expectDeliveredOnce(rig, rumor, rig.living());
        reached.push(heard.length);
      });
      // Both outcomes must occur: some runs reach no nodes, and others reach all of them.
      expect(new Set(reached)).to.deep.equal(new Set([0, 11]));
    });

    it('delivers the rumor to every surviving node even if only one had received it', () => {
      forSeeds(50, (seed, random) => {
        const rig = reliableRig(seed);
        const origin = pick(random, rig.ids);
        const witness = pick(
          random,
          rig.ids.filter((id) => id !== origin),
        );
        // For one second, let the origin reach only one other node, the witness.
        rig.switch.set([
          { action: { kind: 'partition', direction: 'both' }, nodes: [origin, witness] },
        ]);
        const rumor = rig.publish(origin);
        rig.runFor(1000);
        rig.kill(origin);
        rig.switch.set([]);
        rig.runFor(5000);
        const others = rig.living();
        // The witness always gets the rumor. With a fan-out of 4 among 9 peers, it's in the initial push in some runs.
        // In the others, it finds out when the origin requests its ack.
        expectDeliveredOnce(rig, rumor, others);
      });
    });
  });

  describe('when each of 40 nodes has only ten overlay neighbors', () => {
    // A fan-out of 6 uses broadcast trees, and a fan-out of 39 sends directly from the origin to every node.
    for (const peers of [6, 39]) {
      it(`reaches all survivors or none with a fan-out of ${peers}, despite 25% loss and a crashed origin`, () => {
        forSeeds(25, (seed, random) => {
          const rig = reliableRig(seed, {
            n: 40,
            overlay: watchedBy,
            fanOut: { kind: 'fixed', peers },
            faults: { loss: 0.25 },
          });
          const rumors = publishSome(rig, random);
          const origin = rig.of('publish').at(-1)?.node ?? pick(random, rig.ids);
          rig.runFor(random.uniform(0, 3));
          rig.kill(origin);
          rig.runFor(random.uniform(500, 3000));
          rig.tellPeers(rig.living());
          rig.runOut();
          for (const rumor of rumors) {
            if (rig.whoDelivered(rumor).length > 0) expectDeliveredOnce(rig, rumor, rig.living());
          }
          expect(rig.of('deliver').length).to.be.at.least(5 * 38);
        });
      });
    }
  });

  describe('when the network is partitioned', () => {
    it('delivers every rumor on both sides within 6 s after the partition heals', () => {
      forSeeds(100, (seed, random) => {
        const rig = reliableRig(seed);
        const half = random.shuffle(rig.ids).slice(0, 1 + random.integer(5));
        const early = publishSome(rig, random);
        rig.switch.set([{ action: { kind: 'partition', direction: 'both' }, nodes: half }]);
        const late = publishSome(rig, random);
        rig.runFor(random.uniform(0, 20_000));
        for (const rumor of late) expectNoEarlyCompletion(rig, rumor, rig.ids);
        rig.switch.set([]);
        // Waiting 6 s is enough, because the origin requests acks from silent peers at least every 5 s.
        rig.runFor(6000);
        for (const rumor of [...early, ...late]) {
          expectDeliveredOnce(rig, rumor, rig.ids);
          expectComplete(rig, rumor, rig.ids);
        }
      });
    });
  });

  describe('when nodes are paused', () => {
    it('keeps delivering to running nodes, and delivers exactly once to paused nodes after they resume', () => {
      forSeeds(100, (seed, random) => {
        const rig = reliableRig(seed, { n: 12 });
        publishSome(rig, random);
        const paused = random.shuffle(rig.ids).slice(0, 1 + random.integer(3));
        const running = rig.ids.filter((id) => !paused.includes(id));
        for (const id of paused) rig.get(id).machine.suspend();
        const rumors = publishSome(rig, random, running);
        rig.runFor(2000);
        for (const rumor of rumors) {
          expectDeliveredOnce(rig, rumor, running);
          expect(rig.of('complete', rumor)).to.deep.equal([]);
        }
        for (const id of paused) rig.get(id).machine.resume();
        rig.runFor(6000);
        for (const rumor of rumors) {
          expectDeliveredOnce(rig, rumor, rig.ids);
          expectComplete(rig, rumor, rig.ids);
        }
      });
    });

    it("waits for a paused node's ack only while that node is in the membership view", () => {
      forSeeds(50, (seed, random) => {
        const rig = reliableRig(seed);
        const paused = pick(random, rig.ids);
        const running = rig.ids.filter((id) => id !== paused);
        rig.get(paused).machine.suspend();
        const [first, second] = [
          rig.publish(pick(random, running)),
          rig.publish(pick(random, running)),
        ];
        rig.runFor(1000);
        expect(rig.of('complete')).to.deep.equal([]);
        rig.tellPeers(running, running);
        expectComplete(rig, first, running);
        expectComplete(rig, second, running);
        const third = rig.publish(pick(random, running));
        rig.tellPeers(rig.ids, running);
        rig.runFor(1000);
        expect(rig.of('complete', third)).to.deep.equal([]);
        rig.get(paused).machine.resume();
        rig.runFor(6000);
        for (const rumor of [first, second, third]) expectDeliveredOnce(rig, rumor, rig.ids);
        expectComplete(rig, third, rig.ids);
      });
    });
  });

  describe('under churn', () => {
    it('delivers unexpired rumors to a node that rejoins', () => {
      forSeeds(50, (seed, random) => {
        const rig = reliableRig(seed);
        const rumors = publishSome(rig, random);
        rig.runFor(2000);
        const dead = pick(random, rig.ids);
        rig.kill(dead);
        rig.runFor(2000);
        rig.add(dead);
        const other = pick(
          random,
          rig.ids.filter((id) => id !== dead),
        );
        const late = rig.publish(other);
        // Allow about ten anti-entropy rounds for the node to catch up. In each round, it starts one sync, and about
        // one peer syncs with it.
        rig.runFor(10_000);
        const missed = rumors.filter(
          (rumor) => !rig.of('publish', rumor).some(({ node }) => node === dead),
        );
        expect(missed).to.not.deep.equal([]);
        for (const rumor of missed) {
          const heard = rig.whoDelivered(rumor).filter((id) => id === dead);
          expect(heard.length, `${rumor} by both processes`).to.equal(2);
        }
        expectDeliveredOnce(rig, late, rig.ids);
        expectComplete(rig, late, rig.ids);
      });
    });

    it('rebuilds the broadcast tree after interior nodes crash', () => {
      forSeeds(50, (seed, random) => {
        const rig = reliableRig(seed, { n: 20 });
        const [origin = pick(random, rig.ids), ...others] = rig.ids;
        publishMany(rig, origin, 10);
        for (const id of random.shuffle(others).slice(0, 8)) rig.kill(id);
        rig.tellPeers(rig.living());
        publishMany(rig, origin, 10);
        rig.runFor(1000);
        const copies = copiesPerDelivery(rig);
        for (let i = 0; i < 10; i++) {
          const rumor = rig.publish(origin);
          rig.runFor(15);
          // A hop takes at most 2 ms, and no announcement has been sent yet, so the rumor must have followed the tree.
          expectDeliveredOnce(rig, rumor, rig.living());
          rig.runFor(50);
        }
        expect(copies()).to.be.at.most(1.05);
      });
    });
  });
});
