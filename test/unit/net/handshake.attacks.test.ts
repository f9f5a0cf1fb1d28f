import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { setImmediate as turn } from 'node:timers/promises';
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { LabError } from '../../../pkg/core/errors.ts';
import { millis, nodeId } from '../../../pkg/core/ids.ts';
import { FRAME } from '../../../pkg/net/frames.ts';
import { encodeRefusal } from '../../../pkg/net/handshake.ts';
import type { MeshOptions } from '../../../pkg/net/mesh-options.ts';
import type { SecurityMode } from '../../../pkg/net/security-mode.ts';
import { RawPeer } from '../../support/network/raw-peer.ts';
import { TestNode, closeNodes } from '../../support/network/test-node.ts';
import { VirtualTimeouts } from '../../support/virtual-timeouts.ts';

const NOW = millis(0);
const GARBAGE = Uint8Array.of(0, 0xc1, 0xc1);
/** The header of a 4 GiB frame, followed by its first payload byte. */
const GIANT = Uint8Array.of(0xff, 0xff, 0xff, 0xff, FRAME.data, 0);

const portOf = (server: Server): number => (server.address() as { port: number }).port;

/** Starts a proxy that forwards connections to a port and records the bytes that clients send. */
async function tap(to: () => number): Promise<{ server: Server; heard: Buffer[]; ends: Socket[] }> {
  const heard: Buffer[] = [];
  const ends: Socket[] = [];
  const server = createServer((inside) => {
    const outside = connect(to(), '127.0.0.1');
    ends.push(inside, outside);
    inside.on('error', () => {}).on('data', (chunk: Buffer) => heard.push(chunk));
    inside.pipe(outside.on('error', () => {})).pipe(inside);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, heard, ends };
}

/** Connects, sends the bytes, and returns everything received before the connection closes. */
function say(node: TestNode, bytes: Uint8Array): Promise<string> {
  return new Promise((resolve) => {
    let heard = '';
    const socket = connect(node.mesh.address.port, '127.0.0.1', () => socket.write(bytes));
    socket.on('data', (chunk: Buffer) => (heard += chunk.toString('latin1')));
    socket.on('error', () => {}).on('close', () => resolve(heard));
  });
}

const open = async (
  id: string,
  mode: SecurityMode,
  limits: MeshOptions['limits'] = {},
): Promise<TestNode> => (await TestNode.open(id, { security: { mode }, limits })).bind();

/** Returns a legitimate peer and the node that it's connected to. */
const pair = async (
  mode: SecurityMode,
  limits: MeshOptions['limits'] = {},
): Promise<[TestNode, TestNode]> => {
  const [friend, node] = [await open('n1', mode), await open('n2', mode, limits)];
  friend.dial(node);
  await Promise.all([friend.untilEvent('up n2'), node.untilEvent('up n1')]);
  return [friend, node];
};

/** Asserts that the legitimate peer can still deliver a message over its original connection. */
const served = async (friend: TestNode, node: TestNode, before = 0): Promise<void> => {
  friend.transport.send(node.id, 'still there?', NOW);
  await node.until(() => node.received.length === before + 1, 'a message of the friend');
  expect(node.events).to.deep.equal(['up n1']);
};

const CASES: readonly { mode: SecurityMode; plain: string; replayed: string; halfOpen: Buffer }[] =
  [
    {
      mode: 'auth',
      plain: 'ERR_FRAME_TOO_BIG',
      replayed: 'ERR_WRONG_SECRET',
      halfOpen: Buffer.alloc(3),
    },
    // Here, `halfOpen` is an incomplete TLS record.
    {
      mode: 'tls',
      plain: 'ERR_WRONG_MODE',
      replayed: 'ERR_WRONG_SECRET',
      halfOpen: Buffer.of(22, 3, 1, 2, 0),
    },
    {
      mode: 'off',
      plain: 'ERR_FRAME_TOO_BIG',
      replayed: 'ERR_WRONG_SECRET',
      halfOpen: Buffer.alloc(3),
    },
  ];

describe('Mesh, when an unauthenticated client keeps resending its "hello" frame', () => {
  afterEach(closeNodes);

  it('still closes the connection at the handshake timeout', () =>
    VirtualTimeouts.during(async (time) => {
      const friend = await open('n1', 'auth');
      const node = await open('n2', 'auth', { handshakeMs: 100 });
      const { server, heard, ends } = await tap(() => node.mesh.address.port);
      friend.dial(node, portOf(server));
      await node.untilEvent('up n1');
      const [hello = Buffer.alloc(0)] = heard;
      const stranger = connect(node.mesh.address.port, '127.0.0.1');
      const closed = new Promise((resolve) => stranger.on('error', () => {}).on('close', resolve));
      // The timeout is doubled for a client that has sent a frame.
      for (let ms = 0; ms < 2 * 100; ms += 20) {
        stranger.write(hello);
        await once(stranger, 'data');
        time.advance(20);
        await turn();
      }
      await closed;
      await node.until(() => node.turnedAway.length === 1, 'its end');
      expect(node.turnedAway).to.deep.equal(['ERR_HANDSHAKE_TIMEOUT']);
      await closeNodes();
      for (const end of ends) end.destroy();
      await new Promise((resolve) => server.close(resolve));
    }));
});

for (const { mode, plain, replayed, halfOpen } of CASES) {
  describe(`Mesh under attack, in security mode "${mode}"`, () => {
    afterEach(closeNodes);

    it('rejects an HTTP request with an error code and keeps serving its peer', async () => {
      const [friend, node] = await pair(mode);
      const heard = await say(node, Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n'));
      expect(heard.slice(5)).to.equal(
        Buffer.from(encodeRefusal(new LabError(plain, ''))).toString(),
      );
      await node.until(() => node.turnedAway.length === 1, 'the log entry');
      expect(node.turnedAway).to.deep.equal([plain]);
      await served(friend, node);
    });

    it('rejects a replayed handshake', async () => {
      const [friend, node] = [await open('n1', mode), await open('n2', mode)];
      const { server, heard, ends } = await tap(() => node.mesh.address.port);
      friend.dial(node, portOf(server));
      friend.transport.send(node.id, 'once', NOW);
      await node.until(() => node.received.length === 1, 'the message');
      await say(node, Buffer.concat(heard));
      await node.until(() => node.turnedAway.length === 1, 'the refusal');
      expect(node.turnedAway).to.deep.equal([replayed]);
      await served(friend, node, 1);
      expect(node.bodies).to.deep.equal(['once', 'still there?']);
      await closeNodes();
      for (const end of ends) end.destroy();
      await new Promise((resolve) => server.close(resolve));
    });

    it('rejects the handshake when a proxy loops its connection back to itself', async () => {
      const node = await open('n2', mode);
      const { server, ends } = await tap(() => node.mesh.address.port);
      const address = { ip: '127.0.0.1', port: portOf(server) };
      node.mesh.addPeer({ id: nodeId('n1'), dial: true, ...address });
      await node.untilEvent('failed n1 ERR_WRONG_PEER');
      expect([nodeId('n1'), node.id].filter((id) => node.mesh.isConnected(id))).to.deep.equal([]);
      for (const end of ends) end.destroy();
      await new Promise((resolve) => server.close(resolve));
    });

    it("rejects a client that claims a connected peer's ID", async () => {
      const [friend, node] = await pair(mode);
      const twin = new RawPeer(node, mode);
      (await twin.greet())();
      expect(await twin.refusal()).to.equal('ERR_DUPLICATE_ID');
      await node.until(() => node.turnedAway.length === 1, 'the log entry');
      await served(friend, node);
    });

    it('limits the number of half-open connections', () =>
      VirtualTimeouts.during(async (time) => {
        const unauthenticatedMax = 8;
        const [friend, node] = await pair(mode, { unauthenticatedMax, handshakeMs: 300 });
        const calls = Array.from({ length: 40 }, () => say(node, halfOpen));
        const busy = (): number => node.turnedAway.filter((code) => code === 'ERR_BUSY').length;
        await node.until(
          () => busy() === 40 - unauthenticatedMax,
          'refusals of all that are too many',
        );
        expect(node.turnedAway.length).to.equal(40 - unauthenticatedMax);
        await served(friend, node);
        // The timeout is doubled for a client that has sent a frame.
        time.advance(300);
        await turn();
        time.advance(300);
        await Promise.all(calls);
        await node.until(() => node.turnedAway.length === 40, 'the others, in time');
        const late = node.turnedAway.filter((code) => code === 'ERR_HANDSHAKE_TIMEOUT').length;
        expect(late).to.equal(unauthenticatedMax);
      }));

    it('admits a legitimate peer while a flood keeps every handshake slot full', async () => {
      const node = await open('n2', mode, { unauthenticatedMax: 32, handshakeMs: 60_000 });
      const flood = { on: true };
      const again = async (): Promise<void> => {
        await say(node, halfOpen);
        if (flood.on) await again();
      };
      const floods = Array.from({ length: 40 }, again);
      await node.until(() => node.turnedAway.length > 100, 'the flood');
      const friend = await open('n1', mode);
      friend.dial(node);
      await node.untilEvent('up n1');
      await served(friend, node);
      flood.on = false;
      await node.mesh.close();
      await Promise.all(floods);
    });

    for (const [name, bytes, code] of [
      ['garbage', Buffer.concat([Buffer.of(0, 0, 0, 4, FRAME.data), GARBAGE]), 'ERR_BAD_PAYLOAD'],
      ['an oversized frame header', GIANT, 'ERR_FRAME_TOO_BIG'],
    ] as const) {
      it(`marks a peer as failed when it sends ${name} after the handshake`, async () => {
        const node = await open('n2', mode);
        const peer = new RawPeer(node, mode);
        (await peer.greet())();
        await node.untilEvent('up n1');
        peer.write(bytes);
        await node.untilEvent(`failed n1 ${code}`);
        expect(node.bodies).to.deep.equal([]);
      });
    }
  });
}
