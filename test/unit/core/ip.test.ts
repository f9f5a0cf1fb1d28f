import { isIP } from 'node:net';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { isIp, isLoopback } from '../../../pkg/core/ip.ts';

const ADDRESSES = [
  '127.0.0.1',
  '0.0.0.0',
  '255.255.255.255',
  '256.0.0.1',
  '01.2.3.4',
  '1.2.3',
  '1.2.3.4.5',
  '',
  '::',
  '::1',
  '::1.2.3.4',
  '::ffff:127.0.0.1',
  '1:2:3:4:5:6:7::',
  '1:2:3:4:5:6:7:8',
  '1::2:3:4:5:6:7:8',
  '1:2:3:4:5:6:1.2.3.4',
  'fe80::12345',
  '1::2::3',
  '[::1]',
  ':::',
  'n1',
];

describe('isIp', () => {
  for (const text of ADDRESSES) {
    it(`agrees with net.isIP on "${text}"`, () => {
      expect(isIp(text)).to.equal(isIP(text) !== 0);
    });
  }

  it('agrees with net.isIP on random address-like strings', async () => {
    const part = fc.constantFrom('0', '1', '12', '255', '256', 'f', 'ffff', '.', ':', '::');
    const texts = fc.array(part, { maxLength: 17 }).map((parts) => parts.join(''));
    const addresses = fc.oneof(texts, fc.ipV4(), fc.ipV6(), fc.ipV4Extended());
    await fc.assert(
      fc.property(addresses, (text) => isIp(text) === (isIP(text) !== 0)),
      {
        numRuns: 5000,
      },
    );
  });
});

describe('isLoopback', () => {
  it('accepts localhost and loopback addresses, and rejects other addresses', () => {
    expect(['localhost', '::1', '127.0.0.1', '127.9.9.9'].every(isLoopback)).to.equal(true);
    expect(['0.0.0.0', '::', '128.0.0.1', '127.0.0.1.example.org'].some(isLoopback)).to.equal(
      false,
    );
  });
});
