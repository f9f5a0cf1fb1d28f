import dns from 'node:dns/promises';
import { syncBuiltinESMExports } from 'node:module';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { TestNode, closeNodes } from '../../support/network/test-node.ts';

/** Replaces how names are looked up in this process. */
function lookUp(how: unknown): void {
  Object.assign(dns, { lookup: how });
  syncBuiltinESMExports();
}

describe('Mesh, when it listens under the name of its machine', () => {
  const { lookup } = dns;

  beforeEach(() => lookUp(() => Promise.resolve([{ address: '127.0.1.1', family: 4 }])));
  afterEach(async () => {
    lookUp(lookup);
    await closeNodes();
  });

  it('is reached from elsewhere though the name means 127.0.1.1 there, as on Debian', async () => {
    const [named, other] = [await TestNode.open('n1', { ip: 'alpha' }), await TestNode.open('n2')];
    expect(named.mesh.address.ip).to.equal('alpha');
    other.dial(named);
    await other.untilEvent('up n1');
  });
});
