import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId } from '../../../../pkg/core/ids.ts';
import type { CallMessage } from '../../../../pkg/services/message.ts';
import { INTERNAL_RPC } from '../../../../pkg/services/calls/rpc.ts';
import { StalledPeers } from '../../../../pkg/services/calls/stalled-peers.ts';

const PEER = nodeId('silent');

const update = (name: string, at: number): Partial<CallMessage> => ({
  service: 'routes',
  note: { gid: 'g', by: 'me', at, name, sid: '' },
});

const callOf = (fields: Partial<CallMessage>, id: number): CallMessage => ({
  kind: 'call',
  id,
  epoch: 1,
  service: 's',
  method: 'put',
  args: [],
  silent: false,
  ...fields,
});

describe('StalledPeers', () => {
  it('drops timed-out calls, except those that carry group updates that the peer still needs', () => {
    const stalled = new StalledPeers({
      now: () => millis(0),
      isPending: () => false,
      refuse: () => expect.fail('there is room'),
      setTimer: () => undefined,
    });
    stalled.begin(PEER, 1e6);
    const calls = [
      {},
      update('a', 1),
      update('b', 2),
      update('a', 3),
      { service: INTERNAL_RPC.service, method: 'compare' },
      { service: INTERNAL_RPC.service, method: 'hand' },
    ].map(callOf);
    for (const call of calls) stalled.take(PEER, call);
    expect(stalled.end(PEER)).to.deep.equal([calls[2], calls[3], calls[5]]);
  });

  it('frees queue space when a call times out', () => {
    const refused: number[] = [];
    let sweep: (() => void) | undefined;
    const stalled = new StalledPeers({
      now: () => millis(0),
      isPending: (_peer, id) => id > 0,
      refuse: (_peer, id) => refused.push(id),
      setTimer: (_ms, fire) => (sweep = fire),
    });
    stalled.begin(PEER, 1500);
    const large = { args: ['x'.repeat(1000)] };
    for (const id of [0, 1]) stalled.take(PEER, callOf(large, id));
    sweep?.();
    for (const id of [2, 3]) stalled.take(PEER, callOf(large, id));
    expect(refused).to.deep.equal([1, 3]);
  });
});
