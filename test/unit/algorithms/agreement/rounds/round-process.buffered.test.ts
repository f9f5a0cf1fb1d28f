import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  agreementProcess,
  type AgreementMessage,
} from '../../../../../pkg/algorithms/agreement/protocol.ts';
import type { AgreementPlan } from '../../../../../pkg/algorithms/agreement/plan.ts';
import { millis, type NodeId } from '../../../../../pkg/core/ids.ts';
import type { Event } from '../../../../../pkg/core/process.ts';
import { agreementPlan } from '../../../../support/master/virtual-run.ts';

describe('the number of buffered messages', () => {
  for (const model of ['async-crash', 'async-witness', 'async-binary'])
    it(`grows while a node of ${model} is behind, and is 0 once it has caught up`, () => {
      const plan = agreementPlan(1, {
        nodes: { inputs: [0, 1, 0, 1] },
        agreement: { model, f: 1, epsilon: 0.1, stop: 'rounds' },
      }).setup.plan as AgreementPlan;
      const nodes = new Map(plan.ids.map((id) => [id, agreementProcess(id, plan)]));
      type Delivery = [NodeId, Event<AgreementMessage>];
      const held: Delivery[] = [];
      const deliver = (queue: Delivery[]) => {
        for (const [from, event] of queue)
          for (const effect of nodes.get(from)!.step(event, millis(0))) {
            if (effect.kind !== 'send') continue;
            const { to, body } = effect;
            (to === 'n1' && body.round === 0 ? held : queue).push([
              to,
              { kind: 'message', from, body },
            ]);
          }
      };
      const slow = nodes.get(plan.ids[0]!)!;
      deliver(plan.ids.map((id) => [id, { kind: 'start' }]));
      expect(slow.buffered).to.be.above(0).and.equal(slow.view()['early']);
      deliver(held.splice(0));
      expect(slow.buffered).to.equal(0);
    });
});
