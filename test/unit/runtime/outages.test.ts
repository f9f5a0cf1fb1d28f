/** Tests nodes whose TCP connections are reset, left half-open, or read slowly. */
import { nodeId } from '../../../pkg/core/ids.ts';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { freePort } from '../../support/network/ports.ts';
import { errorCode } from '../../../pkg/core/errors.ts';
import { createDistribution, type DistributionConfig } from '../../../pkg/index.ts';
import { hasAbandonedAttempt } from '../../../pkg/net/sockets.ts';
import { OutageTracker } from '../../../pkg/runtime/outages.ts';
import { SECRET } from '../../support/services/real.ts';
import { HANG_TIMEOUT_MS } from '../../support/processes/lab-process.ts';
import { VirtualTimeouts } from '../../support/virtual-timeouts.ts';

const STATUS = { service: 'status', method: 'get', timeoutMs: 30_000 };

function errorOf(...codes: readonly string[]): Error {
  return new AggregateError(
    codes.map((code) => Object.assign(new Error(code), { code })),
    'no address worked',
  );
}

describe('a node behind an unreliable connection', () => {
  const endings: (() => unknown)[] = [];
  afterEach(async () => {
    for (const end of endings.splice(0).toReversed()) await end();
  });

  async function start(config: Partial<DistributionConfig> = {}) {
    const api = createDistribution({
      ip: '127.0.0.1',
      port: 0,
      secret: SECRET,
      membership: false,
      log() {},
      ...config,
    });
    const server = await api.node.start();
    const close = () => new Promise<void>((resolve) => server.close(resolve));
    endings.push(close);
    return { local: api.local, port: server.address.port, close };
  }

  async function relayTo(port: number) {
    const pairs: { readonly near: Socket; readonly far: Socket }[] = [];
    const server = createServer((near) => {
      if (relay.resets-- > 0) return void near.resetAndDestroy();
      const far = connect(port, '127.0.0.1');
      for (const socket of [near, far]) socket.on('error', () => undefined);
      near.pipe(far).pipe(near);
      pairs.push({ near, far });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    endings.push(() => [
      server.close(),
      ...pairs.flatMap(({ near, far }) => [near.destroy(), far.destroy()]),
    ]);
    const relay = {
      pairs,
      resets: 0,
      node: { ip: '127.0.0.1', port: (server.address() as AddressInfo).port },
    };
    return relay;
  }

  it('completes a call even when seven connections in a row are reset @slow', async () => {
    const [far, here] = [await start(), await start()];
    const relay = await relayTo(far.port);
    const work = (done: (error: null, value: string) => void): void => {
      relay.resets = 6;
      relay.pairs.at(-1)!.near.resetAndDestroy();
      relay.pairs.at(-1)!.far.destroy();
      done(null, 'done');
    };
    await far.local.routes.put({ work }, 'jobs');
    const remote = { ...STATUS, node: relay.node, service: 'jobs', method: 'work' };
    expect(await here.local.comm.send([], remote)).to.equal('done');
  });

  it('is unreachable if every connection is reset from the start', async () => {
    const [here, relay] = [await start(), await relayTo(0)];
    relay.resets = Infinity;
    const code = await here.local.comm
      .send(['port'], { ...STATUS, node: relay.node })
      .catch(errorCode);
    expect(code).to.equal('ERR_UNREACHABLE');
  });

  it('is accepted again after a power loss that left its old connection open', () =>
    VirtualTimeouts.during(async () => {
      const [server, sensor] = [await start(), await start({ port: await freePort() })];
      const relay = await relayTo(server.port);
      const remote = { ...STATUS, node: relay.node };
      await sensor.local.comm.send(['port'], remote);
      // Simulate a rebooted machine, which sends nothing on the old connection but resets it when data arrives.
      const { near, far } = relay.pairs.at(-1)!;
      near.unpipe(far).destroy();
      far
        .unpipe(near)
        .once('data', () => far.resetAndDestroy())
        .resume();
      await sensor.close();
      const next = await start({ port: sensor.port });
      // Virtual time never advances, so the test can't pass just because of the server's delayed acknowledgment, which
      // would reset the old connection after 5 s.
      expect(
        await next.local.comm.send(['port'], { ...remote, timeoutMs: HANG_TIMEOUT_MS }),
      ).to.equal(server.port);
    }));

  it('rejects calls with ERR_QUEUE_FULL once many small calls add up to queueBytesMax', async () => {
    const limits = { queueBytesMax: 2 ** 21, frameBytesMax: 2 ** 20 };
    const [far, here] = [await start({ limits }), await start({ limits })];
    const remote = { ...STATUS, node: { ip: '127.0.0.1', port: far.port } };
    await far.local.routes.put({ take: (text: string) => text.length }, 'sink');
    await here.local.comm.send(['port'], remote);
    const calls = Array.from({ length: 1000 }, () =>
      here.local.comm
        .send(['x'.repeat(3000)], { ...remote, service: 'sink', method: 'take' })
        .catch(errorCode),
    );
    const outcomes = await Promise.all(calls);
    expect(new Set(outcomes)).to.deep.equal(new Set([3000, 'ERR_QUEUE_FULL']));
    expect(3000 * outcomes.filter((outcome) => outcome === 3000).length).to.be.at.most(
      limits.queueBytesMax,
    );
  });

  it("isn't considered down when Node.js times out on one of its addresses and the next one refuses", () => {
    expect(hasAbandonedAttempt(errorOf('ETIMEDOUT', 'ECONNREFUSED'))).to.equal(true);
    expect(hasAbandonedAttempt(errorOf('ECONNREFUSED', 'ECONNREFUSED'))).to.equal(false);
  });
});

describe('OutageTracker', () => {
  it("doesn't reset its count of failed connection attempts when connectionLost() is called again", () => {
    const [tracker, peer] = [new OutageTracker(() => false), nodeId('n1')];
    const reset = Object.assign(new Error('reset'), { code: 'ECONNRESET' });
    const verdicts = Array.from({ length: 5 }, () => {
      const isGone = tracker.isGoneAfter(peer, reset);
      tracker.connectionLost(peer);
      return isGone;
    });
    expect(verdicts).to.deep.equal([false, false, false, false, true]);
  });
});
