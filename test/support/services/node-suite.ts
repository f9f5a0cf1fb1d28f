/** Tests a node's local `status`, `groups`, and `routes` services. */
import { createHash } from 'node:crypto';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { INTERNAL_RPC } from '../../../pkg/services/calls/rpc.ts';
import {
  awaitResponse,
  errorOf,
  groupOf,
  services,
  valueOf,
  type ResponseCallback,
  type CurrentClusterGetter,
} from './cluster.ts';
import { expectMentions } from '../facts.ts';

/** Discards the results of calls. */
function leave(..._calls: unknown[]): void {}

export function nodeSuite(current: CurrentClusterGetter): void {
  describe('local.status', () => {
    it("reports the node's IDs, address, and custom properties", async () => {
      const cluster = current();
      const { local, node, sid } = await cluster.start({ color: 'red' });
      const get = (key: string) => valueOf(cluster, (take) => local.status.get(key, take));
      const text = JSON.stringify({ ip: node.ip, port: node.port });
      const nid = createHash('sha256').update(text).digest('hex');
      expect(await get('nid')).to.equal(nid);
      expect(await get('sid'))
        .to.equal(nid.slice(0, 5))
        .and.to.equal(sid);
      expect(await get('ip')).to.equal(node.ip);
      expect(await get('port')).to.equal(node.port);
      expect(await get('color')).to.equal('red');
    });

    it("reports the process's heap usage", async () => {
      const cluster = current();
      const { local } = await cluster.start();
      for (const key of ['heapTotal', 'heapUsed'] as const) {
        expect(await valueOf(cluster, (take) => local.status.get(key, take))).to.be.a('number');
      }
    });

    it('counts the calls that the node has served, including calls from itself', async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      const counts = () => valueOf(cluster, (take) => a.local.status.get('counts', take));
      const before = Number(await counts());
      const remote = { node: a.node, service: 'status', method: 'get' };
      await valueOf(cluster, (take) => b.local.comm.send(['nid'], remote, take));
      expect(await counts()).to.equal(before + 1);
      await valueOf(cluster, (take) => a.local.comm.send(['nid'], remote, take));
      expect(await counts()).to.equal(before + 2);
    });

    it('rejects an unknown key and lists the valid keys', async () => {
      const cluster = current();
      const { local } = await cluster.start();
      for (const key of ['heapFree', 'constructor', '__proto__', '']) {
        const error = await errorOf(cluster, (take) => local.status.get(key, take));
        expect(error.code).to.equal('ERR_UNKNOWN_KEY');
        expectMentions(error.message, `"${key}"`, 'nid', 'counts');
      }
    });
  });

  describe('local.groups', () => {
    it('starts with the groups "local" and "all", each containing only this node', async () => {
      const cluster = current();
      const { local, node, sid } = await cluster.start();
      for (const gid of ['local', 'all']) {
        const group = await valueOf(cluster, (take) => local.groups.get(gid, take));
        expect(group).to.deep.equal({ [sid]: node });
      }
    });

    it('stores a group on this node only, and adds its members to "all"', async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      const group = groupOf([b]);
      expect(
        await valueOf(cluster, (take) => a.local.groups.put('crew', group, take)),
      ).to.deep.equal(group);
      expect(await valueOf(cluster, (take) => a.local.groups.get('crew', take))).to.deep.equal(
        group,
      );
      const all = await valueOf(cluster, (take) => a.local.groups.get('all', take));
      expect(all).to.deep.equal(groupOf([a, b]));
      const there = await errorOf(cluster, (take) => b.local.groups.get('crew', take));
      expect(there.code, 'groups are views of one node').to.equal('ERR_NO_GROUP');
    });

    it("replaces a group's members when put() is called again", async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      await valueOf(cluster, (take) => a.local.groups.put('crew', groupOf([a, b]), take));
      await valueOf(cluster, (take) => a.local.groups.put('crew', groupOf([b]), take));
      const group = await valueOf(cluster, (take) => a.local.groups.get('crew', take));
      expect(group).to.deep.equal(groupOf([b]));
    });

    it("copies groups, so mutating an argument or a result doesn't change the stored group", async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      const mine = groupOf([b]);
      const put = await valueOf(cluster, (take) => a.local.groups.put('crew', mine, take));
      delete (put as Record<string, unknown>)[b.sid];
      delete (mine as Record<string, unknown>)[b.sid];
      const got = await valueOf(cluster, (take) => a.local.groups.get('crew', take));
      expect(got).to.deep.equal(groupOf([b]));
      delete (got as Record<string, unknown>)[b.sid];
      const again = await valueOf(cluster, (take) => a.local.groups.get('crew', take));
      expect(again).to.deep.equal(groupOf([b]));
    });

    it('adds and removes nodes, and reports what changed', async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      const { groups } = a.local;
      await valueOf(cluster, (take) => groups.put('crew', {}, take));
      const added = await valueOf(cluster, (take) => groups.add('crew', b.node, take));
      expect(added).to.deep.equal({ changed: true, sid: b.sid });
      expect(await valueOf(cluster, (take) => groups.get('crew', take))).to.deep.equal(
        groupOf([b]),
      );
      expect(await valueOf(cluster, (take) => groups.get('all', take))).to.deep.equal(
        groupOf([a, b]),
      );
      const removed = await valueOf(cluster, (take) => groups.rem('crew', b.sid, take));
      expect(removed).to.deep.equal({ changed: true, node: b.node });
      expect(await valueOf(cluster, (take) => groups.get('crew', take))).to.deep.equal({});
    });

    it('ignores add() or rem() for an unknown group or node, an existing member, or the "local" group', async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      const { groups } = a.local;
      const none = { changed: false };
      expect(await valueOf(cluster, (take) => groups.add('nobody', b.node, take))).to.deep.equal(
        none,
      );
      expect(await valueOf(cluster, (take) => groups.rem('nobody', b.sid, take))).to.deep.equal(
        none,
      );
      await valueOf(cluster, (take) => groups.put('crew', groupOf([b]), take));
      expect(await valueOf(cluster, (take) => groups.add('crew', b.node, take))).to.deep.equal(
        none,
      );
      expect(await valueOf(cluster, (take) => groups.rem('crew', 'fffff', take))).to.deep.equal(
        none,
      );
      expect(await valueOf(cluster, (take) => groups.add('local', b.node, take))).to.deep.equal(
        none,
      );
      expect(await valueOf(cluster, (take) => groups.rem('local', a.sid, take))).to.deep.equal(
        none,
      );
      const all = await valueOf(cluster, (take) => groups.get('all', take));
      expect(all, 'no group, so nobody is known by it').to.deep.equal(groupOf([a, b]));
    });

    it('deletes a group and its services, and returns its members', async () => {
      const cluster = current();
      const { local, ...a } = await cluster.start();
      const group = groupOf([{ ...a, local }]);
      await valueOf(cluster, (take) => local.groups.put('crew', group, take));
      expect(a.group('crew')).to.not.equal(undefined);
      expect(await valueOf(cluster, (take) => local.groups.del('crew', take))).to.deep.equal(group);
      expect(a.group('crew')).to.equal(undefined);
      for (const method of ['get', 'del'] as const) {
        const error = await errorOf(cluster, (take) =>
          method === 'get' ? local.groups.get('crew', take) : local.groups.del('crew', take),
        );
        expect(error.code).to.equal('ERR_NO_GROUP');
        expectMentions(error.message, 'crew', 'local', 'all');
      }
    });

    it('rejects attempts to replace "local" or to delete "local" or "all"', async () => {
      const cluster = current();
      const member = await cluster.start();
      const { local, node, sid } = member;
      const before = member.group('all');
      const errors = [
        await errorOf(cluster, (take) => local.groups.put('local', {}, take)),
        await errorOf(cluster, (take) => local.groups.del('local', take)),
        await errorOf(cluster, (take) => local.groups.del('all', take)),
      ];
      expect(errors.map(({ code }) => code)).to.deep.equal(Array(3).fill('ERR_RESERVED'));
      const here = await valueOf(cluster, (take) => local.groups.get('local', take));
      expect(here).to.deep.equal({ [sid]: node });
      expect(member.group('all')?.comm).to.deep.equal(before?.comm);
    });
  });

  describe('local.routes', () => {
    it('returns the original object for both built-in and custom services', async () => {
      const cluster = current();
      const { local } = await cluster.start();
      const get = (name: string) => valueOf(cluster, (take) => local.routes.get(name, take));
      for (const name of ['status', 'groups', 'routes', 'comm', 'gossip', 'rpc'] as const) {
        expect(await get(name), name).to.equal(local[name]);
      }
      const mine = { hello: () => 'hi' };
      expect(await valueOf(cluster, (take) => local.routes.put(mine, 'mine', take))).to.equal(
        'mine',
      );
      expect(await get('mine')).to.equal(mine);
      const other = {};
      await valueOf(cluster, (take) => local.routes.put(other, 'mine', take));
      expect(await get('mine'), 'the latest').to.equal(other);
    });

    it("falls back to the built-in method when a custom service of the same name doesn't define it", async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      const call = (method: string, args: unknown[] = []) => {
        const remote = { node: b.node, service: 'status', method };
        return valueOf(cluster, (take) => a.local.comm.send(args, remote, take));
      };
      const mine = { report: () => 'fine', get: (key: string) => `my ${key}` };
      await valueOf(cluster, (take) => b.local.routes.put(mine, 'status', take));
      expect(await call('report')).to.equal('fine');
      expect(await call('get', ['sid'])).to.equal('my sid');
      await valueOf(cluster, (take) => b.local.routes.rem('status', take));
      expect(await call('get', ['sid'])).to.equal(b.sid);
      await valueOf(cluster, (take) => b.local.routes.put({ report: () => 1 }, 'status', take));
      expect(await call('stop')).to.deep.equal(b.node);
    });

    it('allows a custom service named "rpc" without breaking status.spawn()', async () => {
      const cluster = current();
      const { local, node, ...member } = await cluster.start();
      const mine = { call: (text: string) => `called ${text}` };
      await valueOf(cluster, (take) => local.routes.put(mine, 'rpc', take));
      const remote = { node, service: 'rpc', method: 'call' };
      expect(await valueOf(cluster, (take) => local.comm.send(['x'], remote, take))).to.equal(
        'called x',
      );
      const child = await valueOf(cluster, (take) => {
        local.status.spawn({ ip: node.ip, port: 0, onStart: member.createRPC(() => true) }, take);
      });
      expect(child).to.have.property('port');
    });

    it('rejects attempts to replace or remove the internal RPC service', async () => {
      const cluster = current();
      const { local } = await cluster.start();
      for (const act of [
        (take: ResponseCallback) => local.routes.put({}, INTERNAL_RPC.service, take),
        (take: ResponseCallback) => local.routes.rem(INTERNAL_RPC.service, take),
      ]) {
        expect(await errorOf(cluster, act)).to.have.property('code', 'ERR_RESERVED');
      }
    });

    it('reports whether rem() removed a service, and lists the available services when get() fails', async () => {
      const cluster = current();
      const { local } = await cluster.start();
      await valueOf(cluster, (take) => local.routes.put({}, 'mine', take));
      const rem = () => valueOf(cluster, (take) => local.routes.rem('mine', take));
      expect(await rem()).to.deep.equal({ changed: true });
      expect(await rem()).to.deep.equal({ changed: false });
      const error = await errorOf(cluster, (take) => local.routes.get('mine', take));
      expect(error.code).to.equal('ERR_NO_SERVICE');
      expectMentions(error.message, 'mine', 'status', 'groups');
    });
  });

  it('runs service methods that are called without a callback', async () => {
    const cluster = current();
    const [a, b] = [await cluster.start(), await cluster.start()];
    leave(a.local.status.get('nid'), a.local.status.get('nonsense'), a.local.groups.get('nobody'));
    leave(a.local.groups.put('crew', groupOf([a])), a.local.groups.add('crew', b.node));
    leave(a.local.groups.put('gone', {}), a.local.groups.del('gone'));
    leave(
      a.local.routes.put({}, 'mine'),
      a.local.routes.get('mine'),
      a.local.routes.rem('nothing'),
    );
    leave(a.local.comm.send([], { node: b.node, service: 'nothing', method: 'at all' }));
    const { value } = await awaitResponse(cluster, (take) => a.local.groups.get('crew', take));
    expect(value).to.deep.equal(groupOf([a, b]));
    leave(services(a, 'crew').comm.send([{}, 'mine'], { service: 'routes', method: 'put' }));
    leave(services(a, 'crew').routes.put({}, 'too'));
    await cluster.settle();
    const { error } = await awaitResponse(cluster, (take) => a.local.groups.get('gone', take));
    expect(error).to.have.property('code', 'ERR_NO_GROUP');
    const mine = await awaitResponse(cluster, (take) => a.local.routes.get('mine', take));
    expect(mine.error).to.equal(null);
  });
}
