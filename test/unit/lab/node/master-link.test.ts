import { expect } from 'chai';
import { describe, it } from 'mocha';
import { announcedIp } from '../../../../pkg/lab/node/master-link.ts';

describe('a node that listens on all addresses', () => {
  for (const [local, master, announced] of [
    ['10.0.0.2', 'alpha', '10.0.0.2'],
    ['127.0.0.1', 'alpha', 'alpha'],
    ['::1', 'alpha', 'alpha'],
    ['127.0.0.1', '127.0.0.1', '127.0.0.1'],
  ] as const) {
    it(`announces "${announced}" when its local address is "${local}" and the master's is "${master}"`, () => {
      expect(announcedIp(local, master)).to.equal(announced);
    });
  }
});
