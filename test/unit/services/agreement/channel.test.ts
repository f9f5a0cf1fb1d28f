import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { MemberChannel } from '../../../../pkg/services/agreement/channel.ts';

describe('MemberChannel', () => {
  it('ignores messages from a restarted member, because they may contradict its earlier ones', () => {
    const member = {
      sid: 'b',
      node: { ip: '127.0.0.1', port: 1 },
      peer: nodeId('b'),
      written: nodeId('b'),
    };
    const channel = new MemberChannel(member, nodeId('n2'));
    expect(channel.receive(1, { key: 'x', at: 0, bodies: ['old'] })).to.deep.equal(['old']);
    expect(channel.receive(2, { key: 'x', at: 0, bodies: ['new', 'newer'] })).to.deep.equal([]);
  });
});
