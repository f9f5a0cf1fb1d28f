import { expect } from 'chai';
import { describe, it } from 'mocha';
import { MASTER, nodeId } from '../../../pkg/core/ids.ts';
import { isPreferredDialer } from '../../../pkg/net/dialer.ts';

describe('isPreferredDialer', () => {
  it('prefers the node with the smaller ID, and any node over the master', () => {
    const [n2, n10] = [nodeId('n2'), nodeId('n10')];
    expect([
      isPreferredDialer(n2, n10),
      isPreferredDialer(n10, n2),
      isPreferredDialer(n2, n2),
    ]).to.deep.equal([true, false, false]);
    for (const id of [nodeId('a'), nodeId('z')]) {
      expect([isPreferredDialer(id, MASTER), isPreferredDialer(MASTER, id)]).to.deep.equal([
        true,
        false,
      ]);
    }
  });
});
