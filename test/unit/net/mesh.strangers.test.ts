import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { millis } from '../../../pkg/core/ids.ts';
import { FRAME } from '../../../pkg/net/frames.ts';
import { HEADER_BYTES, writeHeader } from '../../../pkg/wire/frame.ts';
import { TestNode, closeNodes } from '../../support/network/test-node.ts';
import { until } from '../../support/processes/lab-process.ts';
import { VirtualTimeouts } from '../../support/virtual-timeouts.ts';

const frame = (type: number, text: string): Buffer => {
  const bytes = Buffer.alloc(HEADER_BYTES + text.length);
  writeHeader(bytes, 0, { type, payloadBytes: text.length });
  bytes.write(text, HEADER_BYTES, 'latin1');
  return bytes;
};

/** Sends bytes from a raw client. `over` resolves with the response when the connection closes. */
function call(node: TestNode, bytes: Uint8Array): { socket: Socket; over: Promise<string> } {
  const socket = connect(node.mesh.address.port, '127.0.0.1', () => socket.write(bytes));
  let heard = '';
  socket.on('data', (chunk: Buffer) => {
    heard += chunk.toString('latin1');
  });
  socket.on('error', () => {});
  const over = new Promise<string>((resolve) => {
    socket.on('close', () => resolve(heard));
  });
  return { socket, over };
}

describe('Mesh, when an unauthenticated client connects', () => {
  let node: TestNode;
  let friend: TestNode;
  let time: VirtualTimeouts;
  afterEach(() => time.restore());
  beforeEach(async () => {
    time = new VirtualTimeouts();
    node = (
      await TestNode.open('n2', { limits: { handshakeMs: 100, unauthenticatedMax: 3 } })
    ).bind();
    friend = (await TestNode.open('n1')).bind();
    friend.dial(node);
    await Promise.all([friend.untilEvent('up n2'), node.untilEvent('up n1')]);
  });
  afterEach(async () => {
    // The legitimate peer must still be able to send, regardless of what the other client did.
    friend.transport.send(node.id, 'still there?', millis(0));
    await node.until(() => node.received.length === 1, 'a message of the peer');
    await closeNodes();
  });

  const http = 'GET / HTTP/1.1\r\nHost: localhost\r\n\r\n';
  const cases = [
    { name: 'an HTTP request', bytes: Buffer.from(http), code: 'ERR_FRAME_TOO_BIG' },
    { name: 'an oversized frame length', bytes: Buffer.alloc(9, 0xff), code: 'ERR_FRAME_TOO_BIG' },
    { name: 'a frame length of 0', bytes: Buffer.alloc(4), code: 'ERR_BAD_FRAME' },
    {
      name: 'a handshake frame larger than 1 KiB',
      bytes: frame(FRAME.hello, 'x'.repeat(1024)),
      code: 'ERR_FRAME_TOO_BIG',
    },
    {
      name: 'data sent before authentication',
      bytes: frame(FRAME.data, '\0x'),
      code: 'ERR_BAD_FRAME',
    },
    {
      name: 'an ack sent before authentication',
      bytes: frame(FRAME.ack, '12345678'),
      code: 'ERR_BAD_FRAME',
    },
    { name: 'an unknown frame type', bytes: frame(99, ''), code: 'ERR_BAD_FRAME' },
    { name: 'a malformed "hello" frame', bytes: frame(FRAME.hello, '\0{]'), code: 'ERR_BAD_HELLO' },
    {
      name: 'a "proof" frame sent before "hello"',
      bytes: frame(FRAME.proof, '{}'),
      code: 'ERR_BAD_HELLO',
    },
    {
      name: 'the wrong magic string',
      bytes: frame(FRAME.hello, '{"magic":"x"}'),
      code: 'ERR_BAD_MAGIC',
    },
  ];
  for (const { name, bytes, code } of cases) {
    it(`rejects ${name} and responds with an error code`, async () => {
      const heard = await call(node, bytes).over;
      await node.until(() => node.turnedAway.length === 1, 'the log entry');
      expect(node.turnedAway).to.deep.equal([code]);
      expect(heard).to.equal(frame(FRAME.refuse, JSON.stringify({ code })).toString('latin1'));
    });
  }

  it("doesn't count a connection from another process, which could be another test's", async () => {
    const client = `require('net').connect(${node.mesh.address.port}, '127.0.0.1').end('GET /').resume()`;
    await once(spawn(process.execPath, ['-e', client]), 'exit');
    await call(node, Buffer.alloc(4)).over;
    await node.until(() => node.turnedAway.length > 0, 'the log entry');
    expect(node.turnedAway).to.deep.equal(['ERR_BAD_FRAME']);
  });

  it('rejects a connection that sends no handshake before the timeout', async () => {
    const { over } = call(node, new Uint8Array(0));
    await until('the node has accepted the connection', () => time.pending(100) === 1);
    time.advance(100);
    await over;
    await node.until(() => node.turnedAway.length === 1, 'the log entry');
    expect(node.turnedAway).to.deep.equal(['ERR_HANDSHAKE_TIMEOUT']);
  });

  it('logs ERR_NO_HANDSHAKE when the client disconnects without sending a complete frame', async () => {
    const { socket, over } = call(node, frame(FRAME.hello, '{"magic"').subarray(0, 7));
    socket.end();
    await over;
    await node.until(() => node.turnedAway.length === 1, 'the log entry');
    expect(node.turnedAway).to.deep.equal(['ERR_NO_HANDSHAKE']);
  });

  it('logs a connection reset during the handshake and keeps running', async () => {
    const { socket, over } = call(node, frame(FRAME.hello, '{"magic"').subarray(0, 7));
    socket.once('connect', () => socket.resetAndDestroy());
    await over;
    await node.until(() => node.turnedAway.length === 1, 'the log entry');
    // The kernel may report either a reset or a normal close.
    expect(node.turnedAway[0]).to.be.oneOf(['ECONNRESET', 'ERR_NO_HANDSHAKE']);
  });

  it('responds with ERR_BUSY when the number of connections exceeds unauthenticatedMax', async () => {
    const calls = [1, 2, 3, 4, 5].map(() => call(node, new Uint8Array(0)));
    await node.until(() => node.turnedAway.length === 2, 'two refusals');
    time.advance(100);
    await Promise.all(calls.map(({ over }) => over));
    await node.until(() => node.turnedAway.length === 5, 'five log entries');
    expect(node.turnedAway.filter((code) => code === 'ERR_BUSY').length).to.equal(2);
  });
});
