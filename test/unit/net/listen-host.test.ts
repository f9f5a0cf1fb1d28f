import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ANY_ADDRESS, listenHost } from '../../../pkg/net/listen-host.ts';

describe('listenHost', () => {
  const own = 'alpha.example.org';
  const hidden: readonly (readonly [system: string, name: string, addresses: readonly string[]])[] =
    [
      ['Debian', 'alpha', ['127.0.1.1']],
      ['Debian, by an alias', 'beta', ['127.0.1.1']],
      ['Red Hat', own, ['127.0.0.1']],
      ['Red Hat, without the domain', 'Alpha', ['127.0.0.1', '::1']],
      ['nss-myhostname', own, ['127.0.0.2']],
      ['nss-myhostname, beside an address', own, ['::1', '10.0.0.1']],
    ];
  for (const [system, name, addresses] of hidden) {
    it(`is anywhere when the own name means loopback here: ${system}`, () => {
      expect(listenHost(name, addresses, own)).to.equal(ANY_ADDRESS);
    });
  }

  const meant: readonly (readonly [why: string, name: string, addresses: readonly string[]])[] = [
    ['it is an address', '127.0.0.1', ['127.0.0.1']],
    ['it is an address of IPv6', '::1', ['::1']],
    ['it has an address that others reach', own, ['10.0.0.1']],
    ['it is another name for loopback', 'app.test', ['127.0.0.1']],
    ['it only begins like the own name', 'alp', ['127.0.0.1']],
    ['nobody knows it', own, []],
  ];
  for (const [why, name, addresses] of meant) {
    it(`is what was asked for when ${why}`, () => {
      expect(listenHost(name, addresses, own)).to.equal(name);
    });
  }

  it('is loopback for each name of it, also where the machine has no name of its own', () => {
    for (const name of [
      'localhost',
      'localhost.localdomain',
      'localhost4',
      'ip6-localhost',
      'a.localhost',
    ]) {
      expect(listenHost(name, ['127.0.0.1'], name), name).to.equal(name);
    }
  });
});
