/** Misuse of the services API, and user-defined services that misbehave. */
import { expect } from 'chai';
import { after, afterEach, before, beforeEach, describe, it } from 'mocha';
import { createDistribution, type Distribution, type NodeInfo } from '../../../pkg/index.ts';
import { expectMentions } from '../../support/facts.ts';

const HERE = { ip: '127.0.0.1', port: 0, log: () => undefined };

/** Returns the error that a promise rejects with. */
async function errorOf(promise: Promise<unknown>): Promise<unknown> {
  try {
    await promise;
  } catch (error) {
    return error;
  }
  throw new Error('it did not fail');
}

/** Prints a line that looks like JSON but isn't, and then exits. It runs as a child's `onStart`. */
function dieWithABrace(): void {
  process.stderr.write('{ a: 1 }\n');
  process.exit(3);
}

type Spoken = Distribution & Record<string, Distribution['all']>;

async function started(): Promise<Spoken> {
  const here: Spoken = createDistribution(HERE);
  await here.node.start();
  return here;
}

async function end(here: Distribution): Promise<void> {
  await here.local.status.stop().catch(() => undefined);
  await here.node.ended;
}

describe('a node whose API is misused', () => {
  let here: Spoken;
  beforeEach(async () => {
    here = await started();
  });
  afterEach(() => end(here));

  it("reports a failed child's exit code and last output, even if that output is malformed JSON", async () => {
    const child = { ip: '127.0.0.1', port: 0, onStart: dieWithABrace };
    expectMentions(String(await errorOf(here.local.status.spawn(child))), 3, '{ a: 1 }');
  });

  it('rejects status.stop() and gossip.at() on an empty group, and keeps running', async () => {
    await here.local.groups.put('none', {});
    for (const call of [
      here['none']!.status.stop(),
      here['none']!.gossip.at(60_000, () => undefined),
    ]) {
      expect(await errorOf(call)).to.have.property('code', 'ERR_EMPTY_GROUP');
    }
    expect(await here.local.status.get('sid')).to.be.a('string');
  });

  it("rejects a second start() call, both while it's running and after it has stopped", async () => {
    expect(await errorOf(here.node.start())).to.have.property('code', 'ERR_STARTED');
    await here.local.status.stop();
    await here.node.ended;
    expect(await errorOf(here.node.start())).to.have.property('code', 'ERR_STOPPED');
  });

  it('shuts down when its onStart rejects asynchronously', async () => {
    const failing = createDistribution({
      ...HERE,
      onStart: () => Promise.reject(new Error('not today')),
    });
    expectMentions(String(await errorOf(failing.node.start())), 'not today');
    await failing.node.ended;
  });
});

/** Returns the warnings that a configuration causes before the node starts. */
function warningsFor(config: object): unknown[] {
  const said: unknown[] = [];
  createDistribution({ ...HERE, ...config, log: (_, event, fields) => said.push(event, fields) });
  return said;
}

describe('createDistribution', () => {
  it('throws on a misspelled option, but accepts other unknown fields as user data', () => {
    expect(() => warningsFor({ timeoutMS: 9 })).to.throw(/timeoutMS.*timeoutMs/);
    expect(() => warningsFor({ limits: { stallMs: 1 } })).to.throw(/stallMs.*queueBytesMax/);
    expect(warningsFor({ rack: 7, listen: '127.0.0.1', timeoutMs: 9 })).to.deep.equal([]);
  });

  it('throws on a misspelled security option', () => {
    const security: object = { shipedCode: false };
    const create = (): Distribution => createDistribution({ ...HERE, security });
    expect(create).to.throw(/shipedCode.*shippedCode/);
  });

  it('provides the "util" helpers before the node starts, and sets node.config.port once it\'s listening', async () => {
    const here = createDistribution(HERE);
    expect(here.util.deserialize(here.util.serialize([1]))).to.deep.equal([1]);
    const { address } = await here.node.start();
    expect(here.node.config.port).to.equal(address.port);
    await end(here);
  });
});

describe('a node that has a child', () => {
  let here: Spoken;
  let node: NodeInfo;
  let startedIn: number | undefined;
  before(async () => {
    here = await started();
    await here.local.groups.put('one', {});
    const onStart = here.util.wire.createRPC((_: unknown, callback: () => void) => {
      startedIn = process.pid;
      callback();
    });
    const child = { ip: '127.0.0.1', port: 0, id: 'n1', rack: 7, onStart };
    node = await here['one']!.status.spawn(child);
  });
  after(() => end(here));

  it("runs the child's onStart in the parent process when onStart is an RPC", () => {
    expect(startedIn).to.equal(process.pid);
  });

  it("reaches the child by its address alone, and preserves the child's extra fields", async () => {
    expect(node).to.include({ id: 'n1', rack: 7 });
    const remote = { node: { ip: node.ip, port: node.port }, service: 'status', method: 'get' };
    expect(await here.local.comm.send(['rack'], remote)).to.equal(7);
  });

  it("wraps a remote method's error in an Error object if the error is a plain string", async () => {
    const service = { fail: (callback: (error: unknown) => void) => callback('a mere text') };
    await here['one']!.routes.put(service, 'failing');
    const remote = { service: 'failing', method: 'fail' };
    const { errors, values } = await here['one']!.comm.send([], remote);
    expect(Object.values(errors).map(({ message }) => message)).to.deep.equal(['a mere text']);
    expect(values).to.deep.equal({});
    const single = await errorOf(here.local.comm.send([], { node, ...remote }));
    expect(single).to.be.instanceOf(Error).with.property('message', 'a mere text');
  });

  it("cancels a periodic task that it scheduled for a group it doesn't belong to", async () => {
    const tick = here.util.wire.createRPC(() => undefined);
    const id = await here['one']!.gossip.at(60_000, tick);
    expect(await here['one']!.gossip.del(id)).to.deep.equal({ changed: true });
  });

  it('removes a crashed child from the group "all"', async () => {
    const other = await here.local.status.spawn({ ip: '127.0.0.1', port: 0 });
    const sid = here.util.id.getSID(other);
    expect(await here.local.groups.get('all')).to.have.property(sid);
    const die = { die: () => process.kill(process.pid, 'SIGKILL') };
    const put = { node: other, service: 'routes', method: 'put' };
    await here.local.comm.send([die, 'deadly'], put);
    await errorOf(here.local.comm.send([], { node: other, service: 'deadly', method: 'die' }));
    // Poll until the child is removed. If that never happens, the test times out.
    while (sid in (await here.local.groups.get('all'))) {
      await new Promise((resolve) => setImmediate(resolve));
    }
  });
});

describe('node configuration validation', () => {
  const BAD: readonly [path: string, config: object][] = [
    ['config.security.mode', { security: { mode: 'TLS' } }],
    ['config.security', { security: 'off' }],
    ['config.security.shippedCode', { security: { shippedCode: 'no' } }],
    ['config.secret', { secret: 5 }],
    ['config.limits.frameBytesMax', { limits: { frameBytesMax: 'x' } }],
  ];
  for (const [path, bad] of BAD) {
    it(`rejects an invalid ${path} and names it in the error`, async () => {
      const refusal = errorOf((async () => createDistribution({ ...HERE, ...bad }))());
      expectMentions(String(await refusal), `${path}:`);
    });
  }

  it('accepts arbitrary user data in fields named "listen" and "launch"', async () => {
    const data = { listen: 'to me', launch: { at: 'dawn' } };
    const node = createDistribution({ ...HERE, ...data });
    let told: unknown;
    await node.node.start((server) => {
      told = server;
    });
    expect(told).to.not.equal(undefined);
    await node.local.status.stop().catch(() => undefined);
    await node.node.ended;
  });
});
