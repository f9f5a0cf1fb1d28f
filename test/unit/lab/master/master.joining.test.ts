import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId, type NodeId } from '../../../../pkg/core/ids.ts';
import type { ScriptedNodes } from '../../../support/master/scripted-nodes.ts';
import { agreementPlan, virtualRun } from '../../../support/master/virtual-run.ts';

const IDS = ['n1', 'n2', 'n3'].map(nodeId);

/**
 * Yields every order in which the nodes can start, if each stops at most once. An ID's first and third appearances
 * start the node, and its second stops it. An order ends as soon as all the nodes are up.
 */
function* ordersAfter(order: readonly NodeId[]): Generator<readonly NodeId[]> {
  const turns = (id: NodeId) => order.filter((other) => other === id).length;
  if (IDS.every((id) => turns(id) % 2 === 1)) yield order;
  else for (const id of IDS) if (turns(id) < 3) yield* ordersAfter([...order, id]);
}

function stopOrStart(nodes: ScriptedNodes, id: NodeId) {
  const process = nodes.processOf(id);
  if (process?.isAlive === true) nodes.end(process, 'SIGINT');
  else nodes.startByHand(id);
}

function dropOrRedial(nodes: ScriptedNodes, id: NodeId) {
  const process = nodes.processOf(id);
  if (process === undefined) nodes.startByHand(id);
  else if (process.isLinked) nodes.setLink(process, false);
  else nodes.dial(id);
}

describe('a master whose nodes are started by hand', () => {
  for (const [what, toggle] of [
    ['nodes stop and start again', stopOrStart],
    ['links drop and come back', dropOrRedial],
  ] as const) {
    it(`runs with current addresses in every order in which ${what} @slow`, async () => {
      const plan = { ...agreementPlan(1), byHand: true };
      const orders = [...ordersAfter([])];
      expect(orders.length).to.be.above(500);
      for (const order of orders) {
        const steps = order.map(
          (id, i) => [10 * (i + 1), (nodes: ScriptedNodes) => toggle(nodes, id)] as const,
        );
        const { orderly, fates } = await virtualRun(plan, ...steps);
        expect({ orderly, fates }, order.join(' ')).to.deep.equal({ orderly: true, fates: [] });
      }
    });
  }
});
