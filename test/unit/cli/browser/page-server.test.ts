import { Server } from 'node:http';
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { allowedHosts, servePages } from '../../../../pkg/cli/browser/page-server.ts';
import { occupyPort } from '../../../support/network/ports.ts';
import { expectLabError } from '../../../support/experiments/refusal.ts';

/** The Host header that a browser sends. */
const host = (port: number): string => new URL(`http://localhost:${port}`).host;

describe('allowedHosts', () => {
  it('allows a Host header without a port only on port 80, where browsers omit it', () => {
    expect(host(80)).to.equal('localhost');
    expect(allowedHosts(80)).to.include(host(80));
    expect(allowedHosts(8080)).to.include(host(8080)).and.not.to.include('localhost');
  });
});

const failureOn = (port: number): Promise<unknown> =>
  servePages(() => undefined, port).catch((why: unknown) => why);

describe('a page server that cannot listen', () => {
  // Deleting the stub restores the inherited `listen` method.
  afterEach(() => Reflect.deleteProperty(Server.prototype, 'listen'));

  it('reports ERR_PORT_TAKEN when its port is in use', async () => {
    const taken = await occupyPort();
    const error = await failureOn(taken.port);
    await taken.close();
    expectLabError(error, 'ERR_PORT_TAKEN', taken.port);
  });

  it('reports ERR_LISTEN and the cause for an error other than a port conflict', async () => {
    // No port is off limits to every user on every system, so we simulate the permission error.
    const denied = Object.assign(new Error('listen EACCES: permission denied'), { code: 'EACCES' });
    Server.prototype.listen = function listen(this: Server): Server {
      process.nextTick(() => this.emit('error', denied));
      return this;
    };
    expectLabError(await failureOn(80), 'ERR_LISTEN', 80, 'EACCES');
  });
});
