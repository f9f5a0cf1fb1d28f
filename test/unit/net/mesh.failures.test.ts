import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { millis } from '../../../pkg/core/ids.ts';
import { TestNode, closeNodes, connectedPair } from '../../support/network/test-node.ts';
import { expectMentions } from '../../support/facts.ts';

const NOW = millis(0);
const count = (to: number): number[] => Array.from({ length: to }, (_, i) => i);

describe('Mesh, when a peer misbehaves', () => {
  afterEach(closeNodes);

  it('marks a peer as failed when it stops reading for longer than stallMs', async () => {
    const [a, b] = await connectedPair({ congestedBytes: 1000, stallMs: 50 });
    b.transport.pause(true);
    while (!a.transport.congested()) a.transport.send(b.id, 'x'.repeat(100), NOW);
    await a.untilEvent('failed n2 ERR_PEER_STALLED');
    expect(a.transport.congested()).to.equal(false);
    expect(a.transport.send(b.id, 'lost', NOW)).to.equal(0);
    await b.untilEvent('down n1');
  });

  it('asynchronously reports a peer as failed when the send queue to that peer overflows', async () => {
    const [a, b] = await connectedPair({ queueBytesMax: 10_000 });
    b.transport.pause(true);
    for (const i of count(200)) a.transport.send(b.id, [i, 'x'.repeat(100)], NOW);
    expect(a.events).to.deep.equal(['up n2']);
    await a.untilEvent('failed n2 ERR_QUEUE_FULL');
  });

  it('marks a peer as failed when it floods a paused channel', async () => {
    const a = (await TestNode.open('n1')).bind();
    const b = (await TestNode.open('n2', { limits: { queueBytesMax: 10_000 } })).bind();
    a.dial(b);
    b.transport.pause(true);
    for (const i of count(200)) a.transport.send(b.id, [i, 'x'.repeat(100)], NOW);
    await b.untilEvent('failed n1 ERR_PEER_FLOODS');
    await a.untilEvent('failed n2 ERR_PEER_FLOODS');
  });

  it("marks a peer as failed when its message can't be parsed and keeps serving other peers", async () => {
    const a = (await TestNode.open('n1')).bind();
    const c = (await TestNode.open('n3')).bind();
    const b = (await TestNode.open('n2')).bind((body) => {
      if (typeof body !== 'number') throw new TypeError('a number is due');
      return body;
    });
    a.dial(b);
    b.dial(c);
    for (const body of [1, 'two', 3]) a.transport.send(b.id, body, NOW);
    await b.untilEvent('failed n1 ERR_BAD_MESSAGE');
    await a.untilEvent('failed n2 ERR_BAD_MESSAGE');
    expect(b.bodies).to.deep.equal([1]);
    c.transport.send(b.id, 4, NOW);
    await b.until(() => b.received.length === 2, 'n3 is still heard');
  });

  it("rejects a second process that uses a peer's ID, with an error that includes the first one's address", async () => {
    const [a, b] = await connectedPair();
    // Send a message first, so that the two processes have different frame counts. The second process must still get
    // ERR_DUPLICATE_ID.
    a.transport.send(b.id, 1, NOW);
    await b.until(() => b.received.length === 1, 'the message');
    const twin = (await TestNode.open('n1')).bind();
    twin.dial(b);
    await twin.untilEvent('failed n2 ERR_DUPLICATE_ID');
    await b.until(() => b.turnedAway.length === 1, 'the refusal');
    expect(b.turnedAway).to.deep.equal(['ERR_DUPLICATE_ID']);
    expect(b.events).to.deep.equal(['up n1']);
    const { fields } = twin.log.find(({ event }) => event === 'peer-failed') ?? {};
    const message = String(fields?.['message']);
    expectMentions(message, 'n1', 'n2', 'ERR_DUPLICATE_ID');
    expect(message, 'where the first one is').to.match(/127\.0\.0\.1:\d+/);
  });

  for (const [name, options, code] of [
    ['a different secret', { secret: 'guessed' }, 'ERR_WRONG_SECRET'],
    ['a different run ID', { run: 'yesterday' }, 'ERR_WRONG_RUN'],
  ] as const) {
    it(`fails the handshake on both sides when the peer has ${name}`, async () => {
      const a = (await TestNode.open('n1', options)).bind();
      const b = (await TestNode.open('n2')).bind();
      a.dial(b);
      await a.untilEvent(`failed n2 ${code}`);
      await b.until(() => b.turnedAway.length === 1, 'the refusal');
      expect(b.turnedAway).to.deep.equal([code]);
    });
  }
});
