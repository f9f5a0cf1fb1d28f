import { Server } from 'node:http';
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { allowedHosts, servePages } from '../../../pkg/cli/page-server.ts';
import { occupyPort } from '../../support/network/ports.ts';
import { expectRefusal } from '../../support/experiments/refusal.ts';

/** The Host header that a browser sends. */
const host = (port: number): string => new URL(`http://localhost:${port}`).host;

describe('the names of a page server', () => {
  it('have no port only where browsers leave it out', () => {
    expect(host(80)).to.equal('localhost');
    expect(allowedHosts(80)).to.include(host(80));
    expect(allowedHosts(8080)).to.include(host(8080)).and.not.to.include('localhost');
  });
});

const failureOn = (port: number): Promise<unknown> =>
  servePages(() => undefined, port).catch((why: unknown) => why);

describe('a page server that cannot listen', () => {
  // Without its own `listen`, the class has the inherited one again.
  afterEach(() => Reflect.deleteProperty(Server.prototype, 'listen'));

  it('says that its port is taken', async () => {
    const taken = await occupyPort();
    const error = await failureOn(taken.port);
    await taken.close();
    expectRefusal(error, 'ERR_PORT_TAKEN', taken.port);
  });

  it('names any other reason', async () => {
    // No port is forbidden to every user on every system, so the refusal is simulated.
    const denied = Object.assign(new Error('listen EACCES: permission denied'), { code: 'EACCES' });
    Server.prototype.listen = function listen(this: Server): Server {
      process.nextTick(() => this.emit('error', denied));
      return this;
    };
    expectRefusal(await failureOn(80), 'ERR_LISTEN', 80, 'EACCES');
  });
});
