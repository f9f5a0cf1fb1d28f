/** Tests that invalid arguments produce an error and have no side effects. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { awaitResponse, errorOf, groupOf, valueOf, type CurrentClusterGetter } from './cluster.ts';
import { expectMentions } from '../facts.ts';
import { addressText } from '../../../pkg/core/ip.ts';

/** Values to pass where a name, node, argument list, or call target is expected. Nearly all are invalid. */
const ODD: readonly unknown[] = [undefined, null, 0, NaN, true, '', [], {}, new Map(), () => 0, 7n];

export function invalidArgumentsSuite(current: CurrentClusterGetter): void {
  describe('invalid arguments', () => {
    it("are rejected by the built-in service methods and leave the node's groups unchanged", async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      await valueOf(cluster, (take) => b.local.groups.put('crew', groupOf([b]), take));
      const methods: [string, string, number?][] = [
        ['status', 'get'],
        ['status', 'spawn'],
        ['groups', 'get'],
        ['groups', 'put'],
        ['groups', 'add'],
        ['groups', 'rem'],
        ['groups', 'del'],
        ['routes', 'get'],
        ['routes', 'put'],
        ['routes', 'rem'],
        ['comm', 'send'],
        ['gossip', 'recv'],
        ['gossip', 'del'],
        ['rpc', 'call'],
      ];
      for (const [service, method] of methods) {
        for (const odd of ODD) {
          const remote = { node: b.node, service, method, timeoutMs: 20_000 };
          const { error } = await awaitResponse(cluster, (take) =>
            a.local.comm.send([odd, odd], remote, take),
          );
          // Only the empty string may succeed: it has the right type for a name, and removing something that doesn't
          // exist isn't an error.
          if (error === null) expect(odd, `${service}.${method}`).to.be.oneOf(['']);
          else
            expect(error, `${service}.${method}`).to.be.an.instanceOf(Error).with.property('code');
        }
      }
      expect(await valueOf(cluster, (take) => b.local.groups.get('crew', take))).to.deep.equal(
        groupOf([b]),
      );
      expect(await valueOf(cluster, (take) => b.local.groups.get('all', take))).to.deep.equal(
        groupOf([b]),
      );
    });

    it('are treated as unknown names when they match a property of Object.prototype', async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      const inherited = ['constructor', '__proto__', 'toString', 'hasOwnProperty'];
      for (const name of inherited) {
        const send = (service: string, method: string, args: unknown[], gid?: string) => {
          const remote = { node: b.node, service, method, ...(gid === undefined ? {} : { gid }) };
          return awaitResponse(cluster, (take) => a.local.comm.send(args, remote, take));
        };
        expect((await send(name, 'x', [])).error).to.have.property('code', 'ERR_NO_SERVICE');
        expect((await send('status', name, [])).error).to.have.property('code', 'ERR_NO_METHOD');
        expect((await send('status', 'get', ['nid'], name)).error).to.have.property(
          'code',
          'ERR_NO_GROUP',
        );
        expect((await send(name, 'x', [], 'all')).error).to.have.property('code', 'ERR_NO_SERVICE');
        expect((await send('status', 'get', [name])).error).to.have.property(
          'code',
          'ERR_UNKNOWN_KEY',
        );
        expect((await send('groups', 'get', [name])).error).to.have.property(
          'code',
          'ERR_NO_GROUP',
        );
        expect((await send('groups', 'rem', ['all', name])).value).to.deep.equal({
          changed: false,
        });
        expect((await send('routes', 'rem', [name])).value).to.deep.equal({ changed: false });
        expect((await send('gossip', 'del', [name])).value).to.deep.equal({ changed: false });
      }
    });

    it('cause ERR_RESERVED when they give a group a reserved name', async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      for (const gid of [
        'local',
        'node',
        'util',
        'templates',
        '__proto__',
        'constructor',
        'then',
      ]) {
        const remote = { node: b.node, service: 'groups', method: 'put' };
        const error = await errorOf(cluster, (take) => {
          a.local.comm.send([gid, groupOf([b])], remote, take);
        });
        expect(error.code, gid).to.equal('ERR_RESERVED');
        expectMentions(error.message, gid);
      }
    });

    it('are rejected by comm.send() with an error that names the invalid field', async () => {
      const cluster = current();
      const { local, node } = await cluster.start();
      const good = { node, service: 'status', method: 'get' };
      const calls: [unknown, unknown, string][] = [
        [undefined, good, 'args'],
        ['nid', good, 'args'],
        [{ length: 1 }, good, 'args'],
        [[], undefined, 'remote'],
        [[], { service: 'status', method: 'get' }, 'remote.node'],
        [[], { ...good, node: { ip: '127.0.0.1' } }, 'remote.node.port'],
        [[], { ...good, service: 5 }, 'remote.service'],
        [[], { ...good, method: undefined }, 'remote.method'],
        [[], { ...good, method: 'x'.repeat(257) }, 'remote.method'],
        [[], { ...good, gid: 5 }, 'remote.gid'],
        ...[NaN, -1, 0, Infinity, 2 ** 31, '5'].map((timeoutMs): [unknown, unknown, string] => {
          return [['nid'], { ...good, timeoutMs }, 'timeoutMs'];
        }),
      ];
      for (const [args, remote, path] of calls) {
        const error = await errorOf(cluster, (take) =>
          local.comm.send(args as [], remote as typeof good, take),
        );
        expect(error.code, path).to.equal('ERR_BAD_SHAPE');
        expectMentions(error.message, path);
      }
    });

    it("cause ERR_UNENCODABLE when they can't be serialized, and so do unserializable results", async () => {
      const cluster = current();
      const [a, b] = [await cluster.start(), await cluster.start()];
      const service = {
        symbol: (done: (e: unknown, v: unknown) => void) => done(null, Symbol('s')),
      };
      await valueOf(cluster, (take) => b.local.routes.put(service, 'odd', take));
      const remote = { node: b.node, service: 'odd', method: 'symbol' };
      const sent = await errorOf(cluster, (take) =>
        a.local.comm.send([{ x: Symbol('s') }], remote, take),
      );
      expect(sent.code).to.equal('ERR_UNENCODABLE');
      expectMentions(sent.message, 'value[0].x');
      const answered = await errorOf(cluster, (take) => a.local.comm.send([], remote, take));
      expect(answered).to.have.property('code', 'ERR_UNENCODABLE');
    });
  });

  describe('a short ID collision', () => {
    it('causes an error that names both nodes, and leaves the groups unchanged', async () => {
      const cluster = current();
      const { local, ...a } = await cluster.start();
      const [one, two] = colliding(cluster, a.node.ip);
      const sid = cluster.sidOf(one);
      const before = await valueOf(cluster, (take) => local.groups.get('all', take));
      await valueOf(cluster, (take) => local.groups.put('crew', { [sid]: one }, take));
      const errors = [
        await errorOf(cluster, (take) => local.groups.add('crew', two, take)),
        await errorOf(cluster, (take) => local.groups.put('duo', { [sid]: two }, take)),
        await errorOf(cluster, (take) => local.groups.put('duo', { [sid]: one, other: two }, take)),
      ];
      for (const error of errors) {
        expect(error.code).to.equal('ERR_SID_COLLISION');
        expectMentions(error.message, addressText(one), addressText(two), sid);
      }
      expect(a.group('duo')).to.equal(undefined);
      expect(await valueOf(cluster, (take) => local.groups.get('crew', take))).to.deep.equal({
        [sid]: one,
      });
      expect(await valueOf(cluster, (take) => local.groups.get('all', take))).to.deep.equal({
        ...Object(before),
        [sid]: one,
      });
    });
  });
}

/** Finds two nodes with different ports and the same short ID. */
function colliding(cluster: { sidOf(node: { ip: string; port: number }): string }, ip: string) {
  const ports = new Map<string, number>();
  for (let port = 1; port < 65_536; port++) {
    const sid = cluster.sidOf({ ip, port });
    const there = ports.get(sid);
    if (there !== undefined)
      return [
        { ip, port: there },
        { ip, port },
      ] as const;
    ports.set(sid, port);
  }
  throw new Error('no two ports collide');
}
