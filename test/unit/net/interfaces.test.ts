import { expect } from 'chai';
import { describe, it } from 'mocha';
import { listenAddress, reachableAddress } from '../../../pkg/net/interfaces.ts';

const INTERFACES = [
  ['127.0.0.1', '::1'],
  ['192.0.2.9'],
  ['fd00::2', '192.0.2.2', 'fe80::2'],
  ['fd01::2'],
];

describe('reachableAddress', () => {
  for (const [listen, local, announced] of [
    ['0.0.0.0', '192.0.2.2', '192.0.2.2'],
    ['0.0.0.0', 'fd00::2', '192.0.2.2'],
    ['0.0.0.0', 'fe80::2%eth0', '192.0.2.2'],
    ['0.0.0.0', 'fd01::2', undefined],
    ['0.0.0.0', 'alpha', 'alpha'],
    ['::', 'fd01::2', 'fd01::2'],
    ['::', '192.0.2.2', '192.0.2.2'],
  ] as const)
    it(`is ${announced} for a listener on ${listen} that reaches the master from ${local}`, () => {
      expect(reachableAddress(listen, local, INTERFACES)).to.equal(announced);
    });
});

describe('listenAddress', () => {
  it("keeps one of the machine's own addresses, however it's spelled", () => {
    for (const ip of ['192.0.2.2', 'fd00::2', 'FD00:0::0002', '0.0.0.0'])
      expect(listenAddress(ip, INTERFACES)).to.equal(ip);
  });

  it("uses a wildcard for a gateway's address or a hostname", () => {
    for (const [ip, all] of Object.entries({
      '192.0.2.1': '0.0.0.0',
      'fd00::1': '::',
      alpha: '::',
    }))
      expect(listenAddress(ip, INTERFACES), ip).to.equal(all);
  });
});
