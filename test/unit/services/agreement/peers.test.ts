import { expect } from 'chai';
import { describe, it } from 'mocha';
import { digest } from '../../../../pkg/runtime/digest.ts';
import { GroupParticipant } from '../../../../pkg/services/agreement/peers.ts';
import { PeerIds } from '../../../../pkg/services/peer-ids.ts';

describe('GroupParticipant', () => {
  it('updates its peer ID each time its address gets a new alias', () => {
    const ids = new PeerIds(digest, false);
    const node = { ip: 'alpha', port: 1 };
    const participant = new GroupParticipant('sid', node, {
      peerIdOf: (other) => ids.of(other),
      writtenIdOf: (other) => ids.written(other),
      aliasCount: () => ids.aliasCount,
    });
    expect(participant.peer).to.equal(participant.written);
    for (const ip of ['10.0.0.1', '10.0.0.2']) {
      const answered = ids.of({ ip, port: 1 });
      ids.addAlias(participant.peer, answered);
      expect(participant.peer).to.equal(answered);
    }
  });
});
