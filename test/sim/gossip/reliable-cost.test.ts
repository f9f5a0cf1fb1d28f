/**
 * What reliable gossip costs: payloads per delivery, repairs, and silence when there is nothing to do.
 * Machines take 0.2 to 2 ms a packet unless something else is said.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../pkg/core/random.ts';
import { type ReliableMessage } from '../../../pkg/algorithms/gossip/reliable/reliable.ts';
import { forSeeds, tries } from '../../support/effort.ts';
import {
  copiesPerDelivery,
  expectComplete,
  expectHeard,
  pick,
  publishMany,
  reliableRig,
} from '../../support/gossip/reliable-gossip.ts';
import { RELIABLE_DEFAULTS } from '../../../pkg/algorithms/gossip/reliable/settings.ts';

describe('the cost of reliable gossip', () => {
  describe('in a steady state', () => {
    for (const n of [10, 20, 100]) {
      it(`sends at most 1.05 payloads per delivery among ${n}`, () => {
        forSeeds(n === 100 ? tries(1, 3) : 15, (seed) => {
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

    it('does so where messages take 50 to 150 ms', () => {
      const rig = reliableRig(1, { n: 20, latencyMs: { min: 50, max: 150 } });
      const [origin] = rig.ids;
      if (origin === undefined) throw new Error('unreachable');
      // It takes some rumors to learn how slow the network is.
      publishMany(rig, origin, 100);
      rig.runFor(2000);
      const copies = copiesPerDelivery(rig);
      publishMany(rig, origin, 100);
      rig.runFor(2000);
      expect(copies()).to.be.within(1, 1.05);
    });

    it('does so at a thousand rumors a second, when many are on their way at once', () => {
      forSeeds(tries(1, 5), (seed) => {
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

    it('does so for every root', () => {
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

    it('sends one copy of a large payload to each, from the first', () => {
      forSeeds(20, (seed) => {
        const rig = reliableRig(seed, { n: 20, latencyMs: { min: 0.2, max: 20 } });
        const copies = copiesPerDelivery(rig);
        const rumor = rig.publish(pick(Random.fromSeed(seed), rig.ids), 'x'.repeat(65_536));
        rig.runFor(2000);
        expectHeard(rig, rumor, rig.ids);
        expectComplete(rig, rumor, rig.ids);
        expect(copies()).to.be.within(1, 1.05);
      });
    });
  });

  describe('among two thousand', () => {
    it('reaches all, and its origin knows it, for a payload per peer and node told', () => {
      const rig = reliableRig(1, { n: 2000, fast: true });
      rig.publish(pick(Random.fromSeed(1), rig.ids));
      expect(rig.runToCount('complete', 1)).to.equal(true);
      expect(rig.counted.get('deliver')).to.equal(1999);
      expect(rig.counted.get('acked')).to.equal(1999);
      // Each tells 11 at first, of which it has heard from one.
      expect(rig.count('rumor')).to.be.at.most(2000 * 11);
      expect(rig.now).to.be.at.most(100);
    });
  });

  describe('under the troubles of others', () => {
    it('go-pubsub-256: mends the loss of a last message within a quarter of a second', () => {
      forSeeds(tries(25, 100), (seed, random) => {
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
        expectHeard(rig, rumor, rig.ids);
        expectComplete(rig, rumor, rig.ids);
        // Announced to after 20 ms, it asks 50 ms later. If nobody has, the origin asks: after 100 ms, with a
        // look every 25 and 25 of quiet after a receipt, and three times 2 ms on the way.
        const last = Math.max(...rig.of('deliver', rumor).map((heard) => heard.at));
        expect(last - at).to.be.at.most(1.5 * RELIABLE_DEFAULTS.askMs + 6);
      });
    });

    it('riak-371: asks for little of a burst that is slow in coming, and learns from it', () => {
      forSeeds(tries(1, 5), (seed, random) => {
        // Payloads take 300 ms longer than what announces them.
        let slowMs = 0;
        const slow = ({ kind }: ReliableMessage) => (kind === 'rumor' ? slowMs : 0);
        const rig = reliableRig(seed, { n: 30, slow });
        const origin = pick(random, rig.ids);
        publishMany(rig, origin, 10);
        slowMs = 300;
        const copies = copiesPerDelivery(rig);
        const counts = tries([1, 2], [1, 2, 3]).map(() => {
          const burst = Array.from({ length: 200 }, (_, i) => rig.publish(origin, i));
          rig.runFor(10_000);
          for (const rumor of burst) expectHeard(rig, rumor, rig.ids);
          return copies();
        });
        // Requests and answers without a bound would make the first cost 6; fixed waits the others 1.5 and more.
        const [first, ...others] = counts;
        expect(first).to.be.at.most(3);
        expect(Math.max(...others)).to.be.at.most(1.45);
      });
    });

    it('asks for little of a burst when half of the nodes are slow', () => {
      forSeeds(tries(1, 5), (seed, random) => {
        const rig = reliableRig(seed, { n: 30 });
        const origin = pick(random, rig.ids);
        publishMany(rig, origin, 10);
        const slow = random.shuffle(rig.ids).slice(0, 15);
        rig.switch.set([{ action: { kind: 'delay', ms: 400 }, nodes: slow }]);
        const copies = copiesPerDelivery(rig);
        const burst = Array.from({ length: 200 }, (_, i) => rig.publish(origin, i));
        rig.runFor(10_000);
        for (const rumor of burst) expectHeard(rig, rumor, rig.ids);
        expect(copies()).to.be.at.most(2.5);
      });
    });
  });

  describe('when there is nothing to do', () => {
    it('sends nothing before the first rumor and none after the horizon of the last', () => {
      const rig = reliableRig(1);
      rig.runOut();
      expect(rig.sent.size).to.equal(0);
      const rumor = rig.publish(pick(Random.fromSeed(1), rig.ids));
      rig.runOut();
      expectComplete(rig, rumor, rig.ids);
      expect(rig.now).to.be.within(60_000, 62_000);
      for (const id of rig.ids) expect(rig.get(id).process.view()['stored']).to.equal(0);
    });

    it('compares stores about once a second and finds them the same', () => {
      const rig = reliableRig(1);
      rig.publish(pick(Random.fromSeed(1), rig.ids));
      rig.runFor(50_000);
      // A second between them, give or take a quarter: 40 to 67 for each of ten nodes.
      expect(rig.count('sync')).to.be.within(400, 670);
      expect(rig.count('digest')).to.equal(0);
    });
  });
});
