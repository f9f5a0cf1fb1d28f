/** Remote calls must return the same results as direct calls, and report failures accurately. */
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { createDistribution } from '../../../pkg/index.ts';
import { freePort } from '../../support/network/ports.ts';
import { until } from '../../support/processes/lab-process.ts';

class Chat {
  lines = ['a', 'b', 'c'];
  topics = new Map<string, string>();
  pageSize = 2;
  first = () => this.lines[0];
  get size() {
    return this.lines.length;
  }
  isFull() {
    return this.size >= 3;
  }
  post(text: string, urgent = false) {
    return { text, urgent };
  }
  page(limit = this.pageSize) {
    return this.lines.slice(0, limit);
  }
  clear(force?: boolean) {
    return force === true ? this.lines.splice(0) : 'kept';
  }
  topic(name: string) {
    return this.topics.get(name);
  }
}

describe('remote calls', () => {
  const secret = crypto.randomUUID();
  const started: ReturnType<typeof createDistribution>[] = [];
  afterEach(() => Promise.all(started.splice(0).map((each) => each.local.status.stop())));

  async function start(options: object = {}) {
    const here = createDistribution({ ip: '127.0.0.1', port: 0, secret, ...options });
    await here.node.start();
    started.push(here);
    return here;
  }

  it('return the same results as direct calls when a class uses optional parameters, getters, or arrow functions', async () => {
    const [here, there] = [await start(), await start()];
    const node = there.node.config;
    await here.local.groups.put('room', { node });
    await here['room']!.routes.put(new Chat(), 'chat');
    for (const [method, ...args] of [
      ['first'],
      ['isFull'],
      ['post', 'hi'],
      ['page'],
      ['clear'],
      ['topic', 'x'],
    ] as const) {
      const chat = new Chat();
      const remote = await here.local.comm.send(args, { node, service: 'chat', method });
      expect(remote, method).to.deep.equal(Reflect.apply(chat[method], chat, args));
    }
  });

  it("don't report a gossip message as delivered to a member that started after it was sent", async () => {
    const early = await start();
    const members = { early: early.node.config, late: { ip: '127.0.0.1', port: await freePort() } };
    await early.local.groups.put('room', members);
    const { delivered } = early['room']!.gossip.send([], { service: 'chat', method: 'post' });
    const sentAt = Date.now();
    await until('the message is old', () => Date.now() > sentAt + 300);
    const late = await start(members.late);
    await late.local.routes.put({ post: () => true }, 'chat');
    await late.local.groups.put('room', members);
    const { errors, values } = await delivered;
    expect([errors['late']?.code, values]).to.deep.equal(['ERR_NOT_RUNNING', {}]);
  });

  it("fail with an error that names frameBytesMax when they exceed the receiver's frame limit", async () => {
    const [here, there] = [await start(), await start({ limits: { frameBytesMax: 100_000 } })];
    const target = { node: there.node.config, service: 'status', method: 'get' };
    expect(await here.local.comm.send(['x'.repeat(200_000)], target).catch(String)).to.include(
      'frameBytesMax',
    );
  });
});
