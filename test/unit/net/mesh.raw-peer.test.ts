import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { millis } from '../../../pkg/core/ids.ts';
import { FRAME } from '../../../pkg/net/frames.ts';
import { RawPeer } from '../../support/network/raw-peer.ts';
import { TestNode, closeNodes } from '../../support/network/test-node.ts';

/** A message on channel 0: the number 5 in MessagePack. */
const FIVE = Uint8Array.of(0, 5);

const countOf = (count: number): Buffer => {
  const payload = Buffer.alloc(8);
  payload.writeDoubleBE(count);
  return payload;
};

describe('Mesh, with a peer that sends raw frames', () => {
  let node: TestNode;
  const connected = async (): Promise<RawPeer> => {
    const peer = new RawPeer(node);
    (await peer.greet())();
    await node.untilEvent('up n1');
    return peer;
  };
  beforeEach(async () => {
    node = (await TestNode.open('n2', { limits: { ackDelayMs: 20 } })).bind();
  });
  afterEach(closeNodes);

  it('acknowledges delivered frames and repeats the acknowledgment after a reconnect', async () => {
    const first = await connected();
    first.send(FRAME.data, FIVE);
    first.send(FRAME.data, FIVE);
    expect(await first.ack()).to.equal(2);
    first.cut();
    await node.untilEvent('down n1');
    // The node must acknowledge again after the reconnect. Otherwise, if the first acknowledgment was lost, the sender
    // would keep both frames forever.
    const second = new RawPeer(node);
    (await second.greet())();
    expect(await second.ack()).to.equal(2);
  });

  it('rejects a handshake as stale if the old connection delivers a frame during it, then accepts a retry', async () => {
    const first = await connected();
    const second = new RawPeer(node);
    const prove = await second.greet();
    first.send(FRAME.data, FIVE);
    await node.until(() => node.received.length === 1, 'the message on the old connection');
    prove();
    expect(await second.refusal()).to.equal('ERR_STALE');
    await node.untilEvent('down n1');
    const third = new RawPeer(node);
    (await third.greet())();
    expect(await third.ack()).to.equal(1);
  });

  it('rejects a handshake as stale if the peer is removed and added again before it completes', async () => {
    const first = await connected();
    const second = new RawPeer(node);
    const prove = await second.greet();
    node.mesh.removePeer(first.id);
    node.mesh.addPeer({ id: first.id, dial: false });
    prove();
    expect(await second.refusal()).to.equal('ERR_STALE');
    await node.until(() => node.turnedAway.includes('ERR_STALE'), 'it is turned away');
    // The peer redials automatically, so the rejection is logged at debug level instead of as a warning.
    expect(node.log.find(({ event }) => event === 'turned-away')?.level).to.equal('debug');
  });

  it('replaces the old connection when the same process connects again', async () => {
    await connected();
    const second = new RawPeer(node);
    (await second.greet())();
    second.send(FRAME.data, FIVE);
    expect(await second.ack()).to.equal(1);
    expect(node.events).to.deep.equal(['up n1']);
  });

  const offences = [
    ['an undecodable payload', FRAME.data, Uint8Array.of(0, 0xc1, 0xc1), 'ERR_BAD_PAYLOAD'],
    ['a data frame with no body', FRAME.data, Uint8Array.of(0), 'ERR_BAD_PAYLOAD'],
    ['an empty data frame', FRAME.data, new Uint8Array(0), 'ERR_BAD_FRAME'],
    ['a frame on an unknown channel', FRAME.data, Uint8Array.of(200, 5), 'ERR_BAD_FRAME'],
    [
      'a "heldData" frame with a truncated hold time',
      FRAME.heldData,
      Uint8Array.of(0, 1, 2),
      'ERR_BAD_FRAME',
    ],
    [
      'a "heldData" frame with a negative hold time',
      FRAME.heldData,
      Buffer.concat([FIVE.subarray(0, 1), countOf(-1), FIVE.subarray(1)]),
      'ERR_BAD_FRAME',
    ],
    ['a second "hello" frame', FRAME.hello, new Uint8Array(0), 'ERR_BAD_FRAME'],
    ['an ack for a frame that was never sent', FRAME.ack, countOf(1), 'ERR_BAD_ACK'],
    ['an ack with a count of NaN', FRAME.ack, countOf(NaN), 'ERR_BAD_ACK'],
    ['an ack of the wrong size', FRAME.ack, new Uint8Array(3), 'ERR_BAD_FRAME'],
  ] as const;
  for (const [name, type, payload, code] of offences) {
    it(`marks the peer as failed when it sends ${name}`, async () => {
      const peer = await connected();
      peer.send(FRAME.data, FIVE);
      peer.send(type, payload);
      peer.send(FRAME.data, FIVE);
      await node.untilEvent(`failed n1 ${code}`);
      expect(node.bodies).to.deep.equal([5]);
      const again = new RawPeer(node);
      (await again.greet())();
      expect(await again.refusal()).to.equal(code);
    });
  }

  it('marks the peer as failed when it reconnects and reports fewer received frames than it already acknowledged', async () => {
    const first = await connected();
    for (const body of ['a', 'b', 'c']) node.transport.send(first.id, body, millis(0));
    for (let i = 0; i < 3; i++) expect((await first.next()).type).to.equal(FRAME.data);
    first.send(FRAME.ack, countOf(2));
    first.send(FRAME.data, FIVE);
    await node.until(() => node.received.length === 1, 'all before it');
    first.cut();
    await node.untilEvent('down n1');
    const second = new RawPeer(node);
    (await second.greet(1))();
    await node.untilEvent('failed n1 ERR_BAD_RESUME');
  });

  it('retransmits only the frames that the peer reports missing after a reconnect', async () => {
    const first = await connected();
    for (const body of ['a', 'b', 'c']) node.transport.send(first.id, body, millis(0));
    await first.next();
    first.cut();
    await node.untilEvent('down n1');
    const second = new RawPeer(node);
    (await second.greet(1))();
    const texts = [(await second.next()).payload, (await second.next()).payload].map(String);
    expect(texts).to.deep.equal(['\u0000\uFFFDb', '\u0000\uFFFDc']);
  });
});
