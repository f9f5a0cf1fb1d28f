import { expect } from 'chai';
import { describe, it } from 'mocha';
import { chooseMasterPort } from '../../../../pkg/lab/launch/master-port.ts';

describe('chooseMasterPort', () => {
  it("never chooses a node's port, although nothing is listening on it yet", async () => {
    const evenPorts = Array.from({ length: 32_768 }, (_, i) => 2 * i);
    for (let draw = 0; draw < 20; draw += 1)
      expect((await chooseMasterPort(evenPorts)) % 2).to.equal(1);
  });
});
