import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { Server } from 'node:http';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { allowedHosts, servePages } from '../../../../pkg/cli/browser/page-server.ts';
import { occupyPort } from '../../../support/network/ports.ts';
import { expectLabError } from '../../../support/experiments/refusal.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

/** The Host header that a browser sends. */
const host = (port: number): string => new URL(`http://localhost:${port}`).host;

describe('allowedHosts', () => {
  it('allows a Host header without a port only on port 80, where browsers omit it', () => {
    expect(host(80)).to.equal('localhost');
    expect(allowedHosts(80)).to.include(host(80));
    expect(allowedHosts(8080)).to.include(host(8080)).and.not.to.include('localhost');
  });
});

const serve = () => servePages((path, _, response) => response.end(`handled ${path}`));

describe('a page server', () => {
  const folder = temporaryFolders();

  it('handles only the requests that have its token', async () => {
    const [server, other] = [await serve(), await serve()];
    try {
      expect(await (await fetch(`${server.url}run`)).text()).to.equal('handled run');
      const { pathname } = new URL(server.url);
      for (const path of ['/', '/run', new URL(other.url).pathname]) {
        for (const method of ['GET', 'POST']) {
          const response = await fetch(new URL(path, server.url), { method });
          expect(response.status).to.equal(404);
          expect(await response.text())
            .to.not.include('handled')
            .and.not.include(pathname);
        }
      }
    } finally {
      for (const each of [server, other]) each.close();
    }
  });

  it("opens the browser through a private file, so that the token isn't on a command line", async () => {
    const bin = folder();
    for (const name of ['xdg-open', 'open'])
      writeFileSync(join(bin, name), `#!/bin/sh\nprintf %s "$*" > '${bin}/args'\n`, {
        mode: 0o755,
      });
    const [server, { PATH }] = [await serve(), process.env];
    process.env['PATH'] = bin;
    try {
      expect(await server.open()).to.equal(undefined);
      const file = readFileSync(join(bin, 'args'), 'utf8');
      expect(file).to.not.include(new URL(server.url).pathname.replaceAll('/', ''));
      expect(statSync(dirname(file)).mode & 0o077).to.equal(0);
      expect(readFileSync(file, 'utf8')).to.include(server.url);
      await fetch(server.url);
      expect(existsSync(dirname(file))).to.equal(false);
    } finally {
      process.env['PATH'] = PATH;
      server.close();
    }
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
