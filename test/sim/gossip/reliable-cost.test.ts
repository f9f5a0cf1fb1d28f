/**
 * The cost of reliable gossip: payloads per delivery, repairs, and idle traffic. Packets take 0.2 to 2 ms unless a test
 * says otherwise.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../pkg/core/random.ts';
import { type ReliableMessage } from '../../../pkg/algorithms/gossip/reliable/reliable.ts';
import { forSeeds, quickOrLong } from '../../support/effort.ts';
import {
  copiesPerDelivery,
  expectComplete,
  expectDeliveredOnce,
  pick,
  publishMany,
  reliableRig,
} from '../../support/gossip/reliable-gossip.ts';
import { RELIABLE_DEFAULTS } from '../../../pkg/algorithms/gossip/reliable/settings.ts';

describe('reliable gossip', () => {
  describe('in a steady state', () => {
    for (const n of [10, 20, 100]) {
      it(`sends at most 1.05 payloads per delivery with ${n} nodes`, () => {
        forSeeds(n === 100 ? quickOrLong(1, 3) : 15, (seed) => {
          const rig = reliableRig(seed, { n });
          const [origin] = rig.ids;
          if (origin === undefined) throw new Error('unreachable');
          publishMany(rig, origin, 5);
          const copies = copiesPerDelivery(rig);
          publishMany(rig, origin, 40);
          expect(copies()).to.be.within(1, 1.05);
          expect(rig.of('complete').length).to.be.at.least(44);
        });
      });
    }

    it('sends at most 1.05 payloads per delivery when messages take 50 to 150 ms', () => {
      const rig = reliableRig(1, { n: 20, latencyMs: { min: 50, max: 150 } });
      const [origin] = rig.ids;
      if (origin === undefined) throw new Error('unreachable');
      // Warm up with 100 rumors, so that the timeouts adapt to the slow network before we measure.
      publishMany(rig, origin, 100);
      rig.runFor(2000);
      const copies = copiesPerDelivery(rig);
      publishMany(rig, origin, 100);
      rig.runFor(2000);
      expect(copies()).to.be.within(1, 1.05);
    });

    it('sends at most 1.05 payloads per delivery at 1,000 rumors per second', () => {
      forSeeds(quickOrLong(1, 5), (seed) => {
        const rig = reliableRig(seed, { n: 20 });
        const [origin] = rig.ids;
        if (origin === undefined) throw new Error('unreachable');
        publishMany(rig, origin, 100, 1);
        rig.runFor(1000);
        const copies = copiesPerDelivery(rig);
        publishMany(rig, origin, 200, 1);
        rig.runFor(1000);
        expect(copies()).to.be.within(1, 1.05);
      });
    });

    it('sends at most 1.05 payloads per delivery when every node publishes', () => {
      const rig = reliableRig(1);
      for (const id of rig.ids) publishMany(rig, id, 5);
      const copies = copiesPerDelivery(rig);
      for (let i = 0; i < 100; i++) {
        rig.publish(pick(Random.fromSeed(i), rig.ids));
        rig.runFor(5);
      }
      rig.runFor(1000);
      expect(copies()).to.be.within(1, 1.05);
    });

    it('sends each node one copy of a large payload, even for the first rumor', () => {
      forSeeds(20, (seed) => {
        const rig = reliableRig(seed, { n: 20, latencyMs: { min: 0.2, max: 20 } });
        const copies = copiesPerDelivery(rig);
        const rumor = rig.publish(pick(Random.fromSeed(seed), rig.ids), 'x'.repeat(65_536));
        rig.runFor(2000);
        expectDeliveredOnce(rig, rumor, rig.ids);
        expectComplete(rig, rumor, rig.ids);
        expect(copies()).to.be.within(1, 1.05);
      });
    });
  });

  describe('with 2,000 nodes', () => {
    it('delivers a rumor to every node and collects every ack, using at most 11 payloads per node', () => {
      const rig = reliableRig(1, { n: 2000, fast: true });
      rig.publish(pick(Random.fromSeed(1), rig.ids));
      expect(rig.runToCount('complete', 1)).to.equal(true);
      expect(rig.counted.get('deliver')).to.equal(1999);
      expect(rig.counted.get('acked')).to.equal(1999);
      // Each node initially pushes to 11 peers, one of which it received the rumor from.
      expect(rig.count('rumor')).to.be.at.most(2000 * 11);
      expect(rig.now).to.be.at.most(100);
    });
  });

  describe('in scenarios that caused bugs in other systems', () => {
    it('repairs a lost final rumor within 250 ms (go-pubsub-256)', () => {
      forSeeds(quickOrLong(25, 100), (seed, random) => {
        const rig = reliableRig(seed, { n: 20, settings: { syncMs: 1e9 } });
        const [origin = pick(random, rig.ids), ...others] = rig.ids;
        publishMany(rig, origin, 5);
        const straggler = pick(random, others);
        rig.switch.set([{ action: { kind: 'partition', direction: 'both' }, nodes: [straggler] }]);
        const rumor = rig.publish(origin);
        const at = rig.now;
        rig.runFor(15);
        rig.switch.set([]);
        rig.runFor(1000);
        expectDeliveredOnce(rig, rumor, rig.ids);
        expectComplete(rig, rumor, rig.ids);
        // The straggler gets an announcement after 20 ms, and requests the payload 50 ms later. If no announcement
        // reaches it, the origin requests its ack after 100 ms. Add 25 ms for the polling interval, 25 ms for the quiet
        // period after an ack, and 2 ms for each of three hops.
        const last = Math.max(...rig.of('deliver', rumor).map((heard) => heard.at));
        expect(last - at).to.be.at.most(1.5 * RELIABLE_DEFAULTS.askMs + 6);
      });
    });

    it('limits redundant requests and adapts its timeouts when a burst of payloads is delayed (riak-371)', () => {
      forSeeds(quickOrLong(1, 5), (seed, random) => {
        // Payloads take 300 ms longer than their announcements.
        let slowMs = 0;
        const slow = ({ kind }: ReliableMessage) => (kind === 'rumor' ? slowMs : 0);
        const rig = reliableRig(seed, { n: 30, slow });
        const origin = pick(random, rig.ids);
        publishMany(rig, origin, 10);
        slowMs = 300;
        const copies = copiesPerDelivery(rig);
        const counts = quickOrLong([1, 2], [1, 2, 3]).map(() => {
          const burst = Array.from({ length: 200 }, (_, i) => rig.publish(origin, i));
          rig.runFor(10_000);
          for (const rumor of burst) expectDeliveredOnce(rig, rumor, rig.ids);
          return copies();
        });
        // Without limits on requests and responses, the first burst would cost 6 copies per delivery. With fixed
        // timeouts, later bursts would cost 1.5 or more.
        const [first, ...others] = counts;
        expect(first).to.be.at.most(3);
        expect(Math.max(...others)).to.be.at.most(1.45);
      });
    });

    it('sends at most 2.5 payloads per delivery for a burst when half of the nodes are slow', () => {
      forSeeds(quickOrLong(1, 5), (seed, random) => {
        const rig = reliableRig(seed, { n: 30 });
        const origin = pick(random, rig.ids);
        publishMany(rig, origin, 10);
        const slow = random.shuffle(rig.ids).slice(0, 15);
        rig.switch.set([{ action: { kind: 'delay', ms: 400 }, nodes: slow }]);
        const copies = copiesPerDelivery(rig);
        const burst = Array.from({ length: 200 }, (_, i) => rig.publish(origin, i));
        rig.runFor(10_000);
        for (const rumor of burst) expectDeliveredOnce(rig, rumor, rig.ids);
        expect(copies()).to.be.at.most(2.5);
      });
    });
  });

  describe('when idle', () => {
    it('sends nothing before the first rumor or after the last rumor expires', () => {
      const rig = reliableRig(1);
      rig.runOut();
      expect(rig.sent.size).to.equal(0);
      const rumor = rig.publish(pick(Random.fromSeed(1), rig.ids));
      rig.runOut();
      expectComplete(rig, rumor, rig.ids);
      expect(rig.now).to.be.within(60_000, 62_000);
      for (const id of rig.ids) expect(rig.get(id).process.view()['stored']).to.equal(0);
    });

    it('runs anti-entropy about once per second, and sends no digests when the stores match', () => {
      const rig = reliableRig(1);
      rig.publish(pick(Random.fromSeed(1), rig.ids));
      rig.runFor(50_000);
      // The interval is 0.75 to 1.25 s, so each of the ten nodes syncs 40 to 67 times.
      expect(rig.count('sync')).to.be.within(400, 670);
      expect(rig.count('digest')).to.equal(0);
    });
  });
});
