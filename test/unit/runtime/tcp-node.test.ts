import { EventEmitter } from 'node:events';
import { setImmediate as turn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import type { NodeId } from '../../../pkg/core/ids.ts';
import type { LinkRule } from '../../../pkg/faults/link-rules.ts';
import { DEFAULT_LINK_LIMITS } from '../../../pkg/runtime/cluster.ts';
import { digest } from '../../../pkg/runtime/digest.ts';
import { asGroupServices, asLocalServices } from '../../../pkg/runtime/public-types.ts';
import { NODE_PROGRAM } from '../../../pkg/runtime/program.ts';
import { TcpNode } from '../../../pkg/runtime/tcp-node.ts';
import type { TcpNodeOptions } from '../../../pkg/runtime/tcp-node-options.ts';
import type { LocalServices } from '../../../pkg/services/api.ts';
import { sidOf, type NodeInfo } from '../../../pkg/services/node-info.ts';
import { occupyPort } from '../../support/network/ports.ts';

const IP = '127.0.0.1';

describe('TcpNode', () => {
  const nodes: TcpNode[] = [];

  afterEach(() => Promise.all(nodes.splice(0).map((node) => node.close(0))));

  async function started(
    rulesTo?: (to: NodeId) => readonly LinkRule[],
    frameBytesMax = DEFAULT_LINK_LIMITS.frameBytesMax,
  ): Promise<LocalServices> {
    return asLocalServices((await listening({ rulesTo, frameBytesMax })).services.local);
  }

  async function listening({
    port = 0,
    frameBytesMax = DEFAULT_LINK_LIMITS.frameBytesMax,
    ...more
  }: { port?: number; frameBytesMax?: number } & Partial<TcpNodeOptions> = {}): Promise<TcpNode> {
    const node = new TcpNode({
      node: { ip: IP, port },
      run: 'faults',
      secret: 'shared',
      security: 'auth',
      membership: false,
      shippedCode: false,
      timeoutMs: 5000,
      limits: { ...DEFAULT_LINK_LIMITS, frameBytesMax },
      program: NODE_PROGRAM,
      log: () => undefined,
      ...more,
    });
    nodes.push(node);
    await node.listen();
    return node;
  }

  it("applies a link's fault injection rules to every outgoing message", async () => {
    const asked: NodeId[] = [];
    let judged = 0;
    const counting: LinkRule = {
      apply(copies) {
        judged += 1;
        return copies;
      },
    };
    const from = await started((to) => {
      asked.push(to);
      return [counting];
    });
    const node = { ip: IP, port: await portOf(await started()) };
    for (let calls = 1; calls <= 3; calls++) {
      await from.comm.send(['port'], { node, service: 'status', method: 'get' });
    }
    expect(asked).to.have.length(1);
    expect(judged).to.be.at.least(3);
  });

  for (const [what, text, name] of [
    ['a request', 'x'.repeat(5000), 'echo'],
    ['a response', '', 'large'],
  ] as const) {
    it(`fails the call with ERR_FRAME_TOO_BIG and keeps working when ${what} is too large`, async () => {
      const [from, to] = [await started(undefined, 4096), await started(undefined, 4096)];
      const methods = {
        echo: (said: string, done: (error: null, value: string) => void) => done(null, said),
        large: (_: string, done: (error: null, value: string) => void) => {
          done(null, 'x'.repeat(5000));
        },
      };
      await to.routes.put(methods, 'test');
      const remote = { node: { ip: IP, port: await portOf(to) }, service: 'test' };
      const error = await from.comm.send([text], { ...remote, method: name }).then(
        () => undefined,
        (why: unknown) => why,
      );
      expect(error).to.have.property('code', 'ERR_FRAME_TOO_BIG');
      expect(await from.comm.send(['x'], { ...remote, method: 'echo' })).to.equal('x');
    });
  }

  it('times out a call when a link rule drops the response', async () => {
    const mute = await started(() => [{ apply: () => [] }]);
    const node = { ip: IP, port: await portOf(mute) };
    const remote = { node, service: 'status', method: 'get', timeoutMs: 100 };
    const answer = (await started()).comm.send(['port'], remote);
    const error = await answer.then(
      () => undefined,
      (why: unknown) => why,
    );
    expect(error).to.have.property('code', 'ERR_TIMEOUT');
  });

  it('releases its port before responding to a remote status.stop() call', async () => {
    const [from, to] = [await started(), await started()];
    const port = await portOf(to);
    const node = { ip: IP, port };
    await from.comm.send([], { node, service: 'status', method: 'stop' });
    await listening({ port });
    const other = await started();
    expect(await other.comm.send(['port'], { node, service: 'status', method: 'get' })).to.equal(
      port,
    );
  });

  it('can retry listen() after ERR_PORT_TAKEN, but rejects a second concurrent listen()', async () => {
    const taken = await occupyPort();
    const refused = await listening({ port: taken.port }).catch((why: unknown) => why);
    await taken.close();
    expect(refused).to.have.property('code', 'ERR_PORT_TAKEN');
    const [node] = nodes;
    const [first, second] = await Promise.allSettled([node?.listen(), node?.listen()]);
    expect(first).to.have.property('status', 'fulfilled');
    expect(second).to.have.nested.property('reason.code', 'ERR_STARTED');
    const remote = { node: { ip: IP, port: taken.port }, service: 'status', method: 'get' };
    expect(await (await started()).comm.send(['port'], remote)).to.equal(taken.port);
  });

  it('treats localhost and 127.0.0.1 as the same node', async () => {
    const [from, to] = [await started(), await started()];
    const port = await portOf(to);
    const [named, numbered] = [
      { ip: 'localhost', port },
      { ip: IP, port },
    ];
    const remote = { node: named, service: 'status', method: 'get' };
    expect(await from.comm.send(['ip'], remote)).to.equal(IP);
    await from.groups.put('crew', { to: named });
    expect(await from.groups.add('crew', numbered)).to.deep.equal({ changed: false });
  });

  describe('when addressed by an alias', () => {
    const askFor = { service: 'status', method: 'get' };

    it('responds to calls that alternate between its alias and its primary address', async () => {
      const [from, to] = [await started(), await started()];
      const port = await portOf(to);
      const calls = [alias(port), { ip: IP, port }, alias(port), { ip: IP, port }];
      const asked = calls.map((node) => from.comm.send(['port'], { node, ...askFor }));
      expect(await Promise.all(asked)).to.deep.equal([port, port, port, port]);
      const later = await from.comm.send(['counts'], { node: alias(port), ...askFor });
      expect(later).to.equal(5);
    });

    it('responds to calls that it sends to itself', async () => {
      const node = await started();
      const port = await portOf(node);
      const remote = { node: alias(port), ...askFor };
      expect(await node.comm.send(['port'], remote)).to.equal(port);
      expect(await node.comm.send(['port'], remote)).to.equal(port);
    });

    for (const mode of ['reliable', 'spec'] as const) {
      it(`receives gossip in "${mode}" mode`, async () => {
        const [from, to] = [await listening(), await listening()];
        const [near, far] = [
          asLocalServices(from.services.local),
          asLocalServices(to.services.local),
        ];
        const heard = new Promise((resolve) => {
          const hear = (text: string, done: (error: null) => void): void => {
            resolve(text);
            done(null);
          };
          void far.routes.put({ hear }, 'ears');
        });
        await near.groups.put({ gid: 'crew', mode }, { to: alias(await portOf(far)) });
        const { gossip } = asGroupServices(from.services.of('crew'));
        const sent = gossip.send(['news'], { service: 'ears', method: 'hear' });
        const told = mode === 'reliable' ? sent.delivered : sent;
        expect(await told)
          .to.have.property('errors')
          .that.deep.equals({});
        expect(await heard).to.equal('news');
      });
    }

    it('appears only once in a group and is removed when it stops @slow', async () => {
      const events = new EventEmitter();
      const to = await listening({ membership: true });
      const from = await listening({ membership: true, onMember: () => events.emit('news') });
      const { groups, comm } = asLocalServices(from.services.local);
      const node = alias(to.mesh.address.port);
      await groups.put('crew', { to: node });
      await comm.send(['ip'], { node, ...askFor });
      expect(Object.values(await groups.get('all'))).to.have.deep.members([from.self, node]);
      const isGone = new Promise<void>((resolve) => {
        events.on('news', () => {
          if (Object.keys(from.services.groups.get('crew')).length === 0) resolve();
        });
      });
      await to.close();
      await isGone;
      expect(Object.values(await groups.get('all'))).to.deep.equal([from.self]);
    });
  });

  it('logs a failed call only when the caller neither awaits the result nor passes a callback', async () => {
    const logged: unknown[] = [];
    const node = await listening({ log: (...line) => logged.push(line) });
    const { groups } = asLocalServices(node.services.local);
    const awaited = await groups.put('node', {}).catch((why: unknown) => why);
    expect(awaited).to.have.property('code', 'ERR_RESERVED');
    await new Promise((resolve) => {
      groups.put('node', {}, resolve);
    });
    await turn();
    expect(logged).to.deep.equal([]);
    void groups.put('node', {});
    while (logged.length === 0) await turn();
    const { code, message } = awaited as { code: string; message: string };
    expect(logged).to.deep.equal([['warn', 'unheard-error', { code, message }]]);
  });

  for (const [what, config, fix] of [
    ['on another host without a launch command', { host: 'beta' }, 'launch'],
    ['that other machines could reach in plaintext', { listen: '0.0.0.0' }, 'tls'],
  ] as const) {
    it(`refuses to spawn a node ${what}`, async () => {
      const { status } = asLocalServices((await listening({})).services.local);
      const error = await status.spawn({ ip: IP, port: 0, ...config }).catch((why: unknown) => why);
      expect(String(error)).to.include(fix).and.include(Object.values(config)[0]);
    });
  }

  it('accepts nodes with explicit IDs even when their addresses have the same short ID', async () => {
    const { groups } = (await listening({ supervised: true })).services;
    const known = new Map<string, NodeInfo>();
    const ports: Awaited<ReturnType<typeof occupyPort>>[] = [];
    let [one, other]: (NodeInfo | undefined)[] = [];
    while (one === undefined) {
      const taken = await occupyPort();
      ports.push(taken);
      other = { ip: IP, port: taken.port, id: `n${taken.port}` };
      one = known.get(sidOf(other, digest));
      known.set(sidOf(other, digest), other);
    }
    groups.put('crew', {});
    for (const node of [one, other]) if (node !== undefined) groups.add('crew', node);
    expect(Object.values(groups.get('crew'))).to.deep.equal([one, other]);
    await Promise.all(nodes.splice(0).map((node) => node.close(0)));
    await Promise.all(ports.map((port) => port.close()));
  });

  it('lets an RPC function be garbage collected if its stub was never shared', async () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const { rpc } = (await listening()).services;
    const made = (value: number): WeakRef<() => number> => {
      const fn = (): number => value;
      rpc.create(fn);
      return new WeakRef(fn);
    };
    const fn = made(1);
    // Wait before collecting garbage, because a WeakRef keeps its target alive until the end of the current event loop
    // turn.
    await turn();
    collect();
    expect(fn.deref()).to.equal(undefined);
  });
});

/** Returns the IPv4-mapped IPv6 form of the loopback address. */
function alias(port: number): NodeInfo {
  return { ip: `::ffff:${IP}`, port };
}

function portOf({ status }: LocalServices): Promise<number> {
  return status.get('port');
}
