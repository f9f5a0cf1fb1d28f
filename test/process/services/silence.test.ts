/** Tests the built program with real processes, covering unresponsive nodes and alternative addresses for a node. */
import { writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { long } from '../../support/effort.ts';
import { freePort } from '../../support/network/ports.ts';
import { errorCode } from '../../../pkg/core/errors.ts';
import { Random } from '../../../pkg/core/random.ts';
import { createDistribution, type DistributionConfig } from '../../../pkg/index.ts';
import type { NodeInfo } from '../../../pkg/services/node-info.ts';
import { expectMentions } from '../../support/facts.ts';
import { HANG_TIMEOUT_MS, until } from '../../support/processes/lab-process.ts';
import { SECRET } from '../../support/services/real.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const OPTIONS = { f: 1, epsilon: 0.01, timeoutMs: HANG_TIMEOUT_MS };
const STATUS = { service: 'status', method: 'get' };

describe('nodes in real processes', () => {
  const folder = temporaryFolders();
  const endings: (() => unknown)[] = [];
  afterEach(async () => {
    for (const end of endings.splice(0).toReversed()) await end();
  });

  async function start(config: Partial<DistributionConfig> = {}) {
    const node = createDistribution<'room'>({
      ip: '127.0.0.1',
      port: 0,
      secret: SECRET,
      log() {},
      ...config,
    });
    const server = await node.node.start();
    const close = () => new Promise<void>((resolve) => server.close(resolve));
    endings.push(close);
    return { ...server.address, close, api: node };
  }

  const spawn = ({ api }: Awaited<ReturnType<typeof start>>, config: object = {}) =>
    api.local.status.spawn({ ip: '127.0.0.1', port: 0, bootMs: HANG_TIMEOUT_MS, ...config });

  /** Starts a TCP relay to a node. Its connections can be frozen without being closed. */
  async function relayTo({ port }: NodeInfo) {
    const sockets: Socket[] = [];
    const relay = createServer((near) => {
      const far = connect(port, '127.0.0.1');
      for (const [from, to] of [
        [near, far],
        [far, near],
      ] as const) {
        sockets.push(from.on('data', (data) => to.write(data)).on('error', () => to.destroy()));
      }
    });
    await new Promise<void>((resolve) => relay.listen(0, '127.0.0.1', resolve));
    endings.push(() => [relay.close(), ...sockets.map((socket) => socket.destroy())]);
    return {
      node: { ip: '127.0.0.1', port: (relay.address() as AddressInfo).port },
      setSilent: (is: boolean) =>
        sockets.forEach((socket) => (is ? socket.pause() : socket.resume())),
    };
  }

  for (const how of ['SIGSTOP', 'a stalled link'] as const) {
    long(
      `still reach agreement while a member is unresponsive, and drop expired calls to that member (${how})`,
      async () => {
        const membership = how === 'SIGSTOP';
        const members = [
          await start({ membership }),
          await start({ membership }),
          await start({ membership }),
        ];
        const [{ api }] = members as [(typeof members)[number]];
        const child = await spawn(membership ? members[0]! : await start({ membership }));
        const relay = await relayTo(child);
        const node = membership ? child : relay.node;
        const pid = Number(await api.local.comm.send(['pid'], { node, ...STATUS }));
        const group = Object.fromEntries(
          [...members.map(({ ip, port }) => ({ ip, port })), node].entries(),
        );
        for (const member of members) await member.api.local.groups.put('room', group as never);
        const agree = (name: string) =>
          Promise.all(
            members.map((member, k) => member.api.room.agreement.agree(name, k, OPTIONS)),
          );
        await agree('first');
        const setSilent = membership
          ? (is: boolean) => process.kill(pid, is ? 'SIGSTOP' : 'SIGCONT')
          : relay.setSilent;
        const ran = async () =>
          Number(
            await api.local.comm.send(['counts'], { node, ...STATUS, timeoutMs: HANG_TIMEOUT_MS }),
          );
        const before = await ran();

        setSilent(true);
        endings.push(() => setSilent(false));
        const random = Random.fromSeed(1);
        let [round, afterStall] = [0, 0];
        // A link counts as stalled after 10 s, so keep going for 11 s and then run 100 more agreements.
        for (const began = performance.now(); afterStall < 100; round++) {
          const ballast = 'x'.repeat(round === 0 || random.float() < 0.02 ? 1_500_000 : 10);
          const call = api.local.comm.send([ballast], { node, ...STATUS, timeoutMs: 20 });
          const [code, values] = await Promise.all([call.catch(errorCode), agree(`t/${round}`)]);
          expect(code).to.equal('ERR_TIMEOUT');
          expect(Math.max(...values) - Math.min(...values)).to.be.at.most(OPTIONS.epsilon);
          if (performance.now() > began + 11_000) afterStall += 1;
        }

        setSilent(false);
        expect((await ran()) - before).to.be.within(10, round - 80);
      },
    );
  }

  it('agree when the group lists them by an alias address, even after one restarts and another stops', async () => {
    const reused = await freePort();
    const members = [await start(), await start(), await start({ port: reused }), await start()];
    // `127.1` stands in for a host name, because it's a different string that resolves to 127.0.0.1.
    const group = Object.fromEntries(members.map(({ port }) => ({ ip: '127.1', port })).entries());
    const agree = async (name: string) => {
      for (const { api } of members) await api.local.groups.put('room', group as never);
      const values = await Promise.all(
        members.map(({ api }, k) => api.room.agreement.agree(name, k, OPTIONS)),
      );
      expect(Math.max(...values) - Math.min(...values)).to.be.at.most(OPTIONS.epsilon);
    };
    await agree('at once');
    const gone = members.splice(2);
    for (const { close } of gone) await close();
    members.push(await start({ port: reused }));
    await agree('later');
  });

  it('get rumors if their group lists them by host name', async () => {
    const members = [await start(), await start(), await start(), await start()];
    const ports = await Promise.all(members.map(({ api }) => api.local.status.get('port')));
    const group = Object.fromEntries(ports.map((port, k) => [`m${k}`, { ip: 'localhost', port }]));
    const heard: number[] = [];
    for (const [k, { api }] of members.entries()) {
      await api.local.groups.put({ gid: 'room', subset: () => 1 }, group as never);
      await api.local.routes.put({ hear: () => heard.push(k) }, 'ear');
    }
    await members[0]!.api.room.gossip.send([], { service: 'ear', method: 'hear' }).delivered;
    expect(heard).to.have.members([1, 2, 3]);
  });

  it('can request a rumor that they missed, if their group lists them by an alias address', async () => {
    const [sender, late] = [await start(), await start()];
    const ports = await Promise.all([sender, late].map(({ api }) => api.local.status.get('port')));
    const [first, second] = ports.map((port) => ({ ip: '127.1', port }));
    const heard: string[] = [];
    await late.api.local.routes.put({ hear: (text: string) => heard.push(text) }, 'ear');
    await sender.api.local.groups.put('room', { first } as never);
    await sender.api.room.gossip.send(['news'], { service: 'ear', method: 'hear' });
    for (const { api } of [sender, late])
      await api.local.groups.put('room', { first, second } as never);
    await until('the rumor arrives', () => heard.length > 0);
    expect(heard).to.deep.equal(['news']);
  });

  for (const ip of [hostname(), 'localhost']) {
    it(`can be spawned with ${ip === 'localhost' ? ip : "the machine's host name"} as their address`, async () => {
      const here = await start(ip === 'localhost' ? {} : { security: { mode: 'tls' } });
      const { port } = await spawn(here, { ip });
      const node = { ip: ip === 'localhost' ? '127.0.0.1' : ip, port };
      expect(await here.api.local.comm.send(['ip'], { node, ...STATUS })).to.equal(ip);
    });
  }

  it('can be spawned on a host after an earlier launch there failed', async () => {
    const mark = join(folder(), 'tried');
    const here = await start({
      launch: `sh -c 'mkdir ${mark} 2>/dev/null && exit 255; exec "$@"' {host}`,
    });
    expectMentions(await spawn(here, { host: 'beta' }).then(String, String), 'beta', 255);
    expect(await spawn(here, { host: 'beta' })).to.include({ host: 'beta' });
  });

  it('fail to spawn on a host whose Node.js is too old, and the error names the host and the required version', async () => {
    const old = join(folder(), 'old.cjs');
    writeFileSync(
      old,
      "Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '24.1.0' } });",
    );
    const here = await start({ launch: `env HOST={host} NODE_OPTIONS=--require=${old}` });
    expectMentions(
      await spawn(here, { host: 'beta' }).then(String, String),
      'beta',
      '24.1.0',
      '26 or later',
    );
  });
});
