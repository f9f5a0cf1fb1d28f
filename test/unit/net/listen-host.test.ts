import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ANY_ADDRESS, listenHost } from '../../../pkg/net/listen-host.ts';

describe('listenHost', () => {
  const own = 'alpha.example.org';
  const hidden: readonly (readonly [system: string, name: string, addresses: readonly string[]])[] =
    [
      ['Debian', 'alpha', ['127.0.1.1']],
      ['Debian, using an alias', 'beta', ['127.0.1.1']],
      ['Red Hat', own, ['127.0.0.1']],
      ['Red Hat, without the domain', 'Alpha', ['127.0.0.1', '::1']],
      ['nss-myhostname', own, ['127.0.0.2']],
      ['nss-myhostname, with an external address too', own, ['::1', '10.0.0.1']],
    ];
  for (const [system, name, addresses] of hidden) {
    it(`returns the wildcard address when the machine's hostname resolves to loopback (${system})`, () => {
      expect(listenHost(name, addresses, own)).to.equal(ANY_ADDRESS);
    });
  }

  const meant: readonly (readonly [why: string, name: string, addresses: readonly string[]])[] = [
    ['it is an IPv4 address', '127.0.0.1', ['127.0.0.1']],
    ['it is an IPv6 address', '::1', ['::1']],
    ['it resolves to an external address', own, ['10.0.0.1']],
    ['it is an unrelated alias for loopback', 'app.test', ['127.0.0.1']],
    ["it is only a prefix of the machine's hostname", 'alp', ['127.0.0.1']],
    ["it doesn't resolve", own, []],
  ];
  for (const [why, name, addresses] of meant) {
    it(`returns the host unchanged when ${why}`, () => {
      expect(listenHost(name, addresses, own)).to.equal(name);
    });
  }

  it("returns a localhost name unchanged, even when it is also the machine's hostname", () => {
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
