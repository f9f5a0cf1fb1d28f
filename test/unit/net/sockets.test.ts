/** Tests which address a socket connects to in each security mode. */
import dns from 'node:dns';
import { once } from 'node:events';
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { openServer } from '../../../pkg/net/listener.ts';
import { createSockets } from '../../../pkg/net/create-sockets.ts';

function onlyIpv6(_name: string, _options: object, done: (...found: unknown[]) => void): void {
  setImmediate(done, null, [{ address: '::1', family: 6 }]);
}

describe('sockets', () => {
  const { lookup } = dns;
  afterEach(() => Object.assign(dns, { lookup }));

  for (const mode of ['auth', 'tls'] as const) {
    it(`connect to localhost over IPv4 in "${mode}" mode even when DNS returns only ::1`, async () => {
      const { server, address } = await openServer({ ip: 'localhost', port: 0 });
      server.on('connection', (accepted) => accepted.on('error', () => undefined).resume());
      Object.assign(dns, { lookup: onlyIpv6 });
      const socket = (await createSockets(mode, 'the secret of this test')).connect(address);
      try {
        await once(socket, 'connect');
        expect(socket.remoteAddress).to.equal('127.0.0.1');
      } finally {
        socket.destroy();
        server.close();
      }
    });
  }
});
