/** A malformed group update from a peer must not crash the node that receives it. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { INTERNAL_RPC } from '../../../pkg/services/calls/rpc.ts';
import {
  awaitResponse,
  errorOf,
  groupOf,
  services,
  valueOf,
  type CallResponse,
  type ResponseCallback,
} from '../../support/services/cluster.ts';
import { SimulatedCluster, memberOf } from '../../support/services/simulated.ts';

const ANYWHERE = { ip: '10.0.0.1', port: 0 };

/** Spawns a node into a group in which one peer responds to every catch-up request with the given `updates`. */
async function spawnBeside(updates: unknown): Promise<CallResponse> {
  const cluster = new SimulatedCluster();
  const [parent, peer] = [await cluster.start(), cluster.sim.start(ANYWHERE)];
  peer.routes.addBuiltIn(INTERNAL_RPC.service, {
    newer: (_gids: unknown, _known: unknown, _amount: unknown, done: ResponseCallback) =>
      done(null, updates),
  });
  const crew = groupOf([parent, memberOf(peer)]);
  await valueOf(cluster, (take) => parent.local.groups.put('crew', crew, take));
  const answer = await awaitResponse(cluster, (take) =>
    services(parent, 'crew').status.spawn(ANYWHERE, take),
  );
  await cluster.end();
  return answer;
}

describe('malformed group updates', () => {
  for (const lost of [7, [7]]) {
    it(`are rejected if they contain ${JSON.stringify(lost)} instead of a list of lost members`, async () => {
      const cluster = new SimulatedCluster();
      const [a, b] = [await cluster.start(), await cluster.start()];
      const remote = { node: b.node, service: INTERNAL_RPC.service, method: 'hand' };
      const error = await errorOf(cluster, (take) => a.local.comm.send([[], lost], remote, take));
      expect(error.code).to.equal('ERR_BAD_SHAPE');
      await cluster.end();
    });
  }

  for (const updates of [7, [7]]) {
    it(`don't prevent a node from being spawned: ${JSON.stringify(updates)}`, async () => {
      expect((await spawnBeside(updates)).error).to.equal(null);
    });
  }

  it('make spawn() return an error if their "args" field can\'t be decoded', async () => {
    const stamp = { gid: 'crew', by: 'peer', at: 1, name: 'crew', sid: '' };
    const { error } = await spawnBeside([{ ...stamp, service: 'groups', method: 'put', args: 7 }]);
    expect(error).to.be.an.instanceOf(Error);
  });
});
