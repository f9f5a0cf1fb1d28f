import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  RumorMongering,
  parseMongeringMessage,
} from '../../../../../pkg/algorithms/gossip/mongering/mongering.ts';
import { GossipRig } from '../../../../support/gossip/gossip.ts';

const MODES = ['push', 'pull', 'push-pull'] as const;

describe('RumorMongering in a simulated cluster', () => {
  for (const mode of MODES) {
    for (const stop of [
      { kind: 'never' },
      { kind: 'counter', k: 2, feedback: true },
      { kind: 'coin', k: 2, feedback: false },
    ] as const) {
      it(`becomes quiescent and delivers no duplicates in ${mode} mode with the "${stop.kind}" stopping rule`, () => {
        const rig = new GossipRig({
          n: 20,
          seed: 5,
          fanOut: { kind: 'fixed', peers: 2 },
          make: (options) =>
            new RumorMongering({ ...options, mode, stop, roundMs: 20, roundsMax: 15 }),
          parse: parseMongeringMessage,
        });
        const rumors = rig.ids.slice(0, 5).map((id) => rig.publish(id));
        rig.runOut();
        // After the round of the last delivery, nodes gossip for up to 15 more rounds and take one more to stop, for 17
        // in all.
        const last = Math.max(...rig.of('deliver').map(({ at }) => at));
        expect(rig.now).below(last + 17 * 20 + 10);
        for (const id of rumors) {
          const heard = rig.whoDelivered(id);
          expect(new Set(heard).size).to.equal(heard.length);
          if (stop.kind === 'never') expect(heard.length).to.equal(19);
        }
      });
    }
  }
});
