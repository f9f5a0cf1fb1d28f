import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { Random } from '../../../../../pkg/core/random.ts';
import { parseJson } from '../../../../../pkg/maelstrom/json.ts';
import type { Message } from '../../../../../pkg/maelstrom/message.ts';
import type { JournalEvent } from '../../../../../pkg/maelstrom/workbench/journal.ts';
import { RoutedMessage } from '../../../../../pkg/maelstrom/workbench/network/routed-message.ts';
import {
  sampleLatency,
  type Latency,
} from '../../../../../pkg/maelstrom/workbench/network/latency.ts';
import { Network } from '../../../../../pkg/maelstrom/workbench/network/network.ts';
import { MessageRecorder } from '../../../../../pkg/maelstrom/workbench/network/message-recorder.ts';
import { TaskScheduler } from '../../../../../pkg/maelstrom/workbench/scheduler.ts';
import { textOrJson } from '../../../../../pkg/maelstrom/workbench/checkers/values.ts';

const CONSTANT: Latency = { mean: 100, distribution: 'constant' };

/** Creates a network of n0, n1, c0, and lin-kv that logs each delivery as `time dest text`. */
function rig({ latency = CONSTANT, seed = 1 }: { latency?: Latency; seed?: number } = {}) {
  const scheduler = new TaskScheduler();
  const recorder = new MessageRecorder(() => {});
  const nodes = new Set(['n0', 'n1']);
  const random = Random.fromSeed(seed);
  const network = new Network({ scheduler, latency, random, recorder, nodes });
  const arrived: string[] = [];
  for (const endpoint of ['n0', 'n1', 'c0', 'lin-kv']) {
    network.register(endpoint, ({ message: { dest, body } }) =>
      arrived.push(`${scheduler.now} ${dest} ${textOrJson(body.type)}`),
    );
  }
  const send = (src: string, dest: string, type: string): void =>
    network.send({ src, dest, body: { type } });
  return { scheduler, recorder, network, arrived, send };
}

describe('message latency', () => {
  it('delays a message sent to a service, but not client requests or replies', () => {
    const { scheduler, arrived, send } = rig();
    send('c0', 'n0', 'request');
    send('n1', 'c0', 'reply');
    send('n1', 'lin-kv', 'ask');
    scheduler.advance(1000);
    expect(arrived).to.deep.equal(['0 n0 request', '0 c0 reply', '100 lin-kv ask']);
  });

  for (const [distribution, max] of [
    ['constant', 50],
    ['uniform', 99],
    ['exponential', Infinity],
  ] as const) {
    it(`has the configured mean, in integer milliseconds, when the distribution is ${distribution}`, () => {
      const random = Random.fromSeed(7);
      const latency = { mean: 50, distribution };
      const drawn = Array.from({ length: 20_000 }, () =>
        sampleLatency(latency, 'n0', 'n1', random),
      );
      // Latencies are rounded down, which lowers the mean of a random distribution by 0.5 ms. The tolerance of 1.4 ms
      // is four standard errors.
      const mean = drawn.reduce((sum, ms) => sum + ms, 0) / drawn.length;
      expect(mean).to.be.closeTo(distribution === 'constant' ? 50 : 49.5, 1.4);
      expect(drawn.every((ms) => Number.isInteger(ms) && ms >= 0 && ms <= max)).to.equal(true);
      expect(sampleLatency({ mean: 0, distribution }, 'n0', 'n1', random)).to.equal(0);
    });
  }
});

describe('the Maelstrom network', () => {
  it('applies a partition when a message is dequeued, not when it is sent', () => {
    const { scheduler, network, arrived, send, recorder } = rig();
    send('n0', 'n1', 'in-hand');
    send('n0', 'n1', 'queued');
    network.cut('partition', new Map([['n1', new Set(['n0'])]]));
    send('n1', 'n0', 'other-way');
    scheduler.advance(150);
    // The first message was dequeued before the link was cut, and the second one after.
    expect(arrived).to.deep.equal(['100 n1 in-hand', '100 n0 other-way']);
    send('n0', 'n1', 'dropped-at-once');
    network.heal('partition');
    send('n0', 'n1', 'after');
    scheduler.advance(1000);
    expect(arrived.slice(2)).to.deep.equal(['250 n1 after']);
    const drops = recorder.journal().filter(({ kind }) => kind === 'drop');
    expect(drops.map(({ message }) => message.body.type)).to.deep.equal([
      'queued',
      'dropped-at-once',
    ]);
  });

  it("delivers a message sent during a partition if the partition heals while it's still queued", () => {
    const { scheduler, network, arrived, send } = rig();
    send('lin-kv', 'n1', 'in-hand');
    network.cut('partition', new Map([['n1', new Set(['n0'])]]));
    send('n0', 'n1', 'waiting');
    scheduler.advance(50);
    network.heal('partition');
    scheduler.advance(1000);
    expect(arrived).to.deep.equal(['100 n1 in-hand', '100 n1 waiting']);
  });

  it("makes a client request wait for a message that's already being delivered, as Maelstrom does", () => {
    const { scheduler, arrived, send } = rig();
    send('n0', 'n1', 'in-hand');
    scheduler.advance(20);
    send('c0', 'n1', 'request');
    scheduler.advance(1000);
    expect(arrived).to.deep.equal(['100 n1 in-hand', '100 n1 request']);
  });

  it('can reorder messages on the same link', () => {
    const latency = { mean: 100, distribution: 'uniform' } as const;
    const orders = new Set(
      Array.from({ length: 20 }, (_, seed) => {
        const { scheduler, arrived, send } = rig({ latency, seed });
        send('n0', 'n1', 'hand');
        send('n0', 'n1', 'a');
        send('n0', 'n1', 'b');
        scheduler.advance(1000);
        return arrived.map((text) => text.split(' ')[2]).join(' ');
      }),
    );
    expect([...orders].toSorted()).to.deep.equal(['hand a b', 'hand b a']);
  });

  it('keeps a link cut until every fault that cut it has healed', () => {
    const { scheduler, network, arrived, send } = rig();
    network.cut('partition', new Map([['n1', new Set(['n0'])]]));
    network.cut('one-way', new Map([['n1', new Set(['n0'])]]));
    network.heal('partition');
    send('n0', 'n1', 'still-cut');
    network.heal('one-way');
    send('n0', 'n1', 'through');
    scheduler.advance(1000);
    expect(arrived).to.deep.equal(['100 n1 through']);
  });

  it('applies loss and duplication only to messages between nodes', () => {
    const { scheduler, network, arrived, send, recorder } = rig();
    network.loss = 1;
    send('n0', 'n1', 'lost');
    send('c0', 'n1', 'request');
    send('n0', 'lin-kv', 'ask');
    network.loss = 0;
    network.duplication = 1;
    send('n1', 'n0', 'twice');
    send('n1', 'c0', 'reply');
    scheduler.advance(1000);
    expect(arrived.map((text) => text.split(' ')[2])).to.have.members([
      'request',
      'ask',
      'twice',
      'twice',
      'reply',
    ]);
    expect(recorder.statistics(1)).to.deep.include({ dropped: { partition: 0, loss: 1, dead: 0 } });
  });

  it('drops messages to a crashed node, including those in flight when it crashed', () => {
    const { scheduler, network, arrived, send, recorder } = rig();
    send('n0', 'n1', 'hand');
    send('n0', 'n1', 'queue');
    network.markDead('n1');
    send('n0', 'n1', 'later');
    network.register('n1', ({ message }) =>
      arrived.push(`reborn ${textOrJson(message.body.type)}`),
    );
    send('n0', 'n1', 'again');
    scheduler.advance(1000);
    expect(arrived).to.deep.equal(['reborn again']);
    expect(recorder.statistics(1)).to.deep.include({ dropped: { partition: 0, loss: 0, dead: 3 } });
  });
});

describe('MessageRecorder', () => {
  it('counts all messages but keeps only the oldest and newest events when the journal is full', () => {
    // A 256-byte page fits only one event, because the recorder reserves three bytes per character. The journal
    // therefore keeps the first two events and the last three.
    const recorder = new MessageRecorder(() => {}, { pageBytes: 256, first: 2, last: 3 });
    for (let id = 0; id < 10; id++) {
      const message = { src: 'n0', dest: 'n1', body: { type: 'x' } };
      recorder.record('send', id, new RoutedMessage(id, message));
    }
    expect(recorder.journal().map(({ id }) => id)).to.deep.equal([0, 1, 7, 8, 9]);
    expect(recorder.messages).to.equal(10);
    expect(recorder.statistics(4)['servers']).to.deep.include({
      'msg-count': 10,
      'msgs-per-op': 2.5,
    });
  });

  it('returns every event unchanged and in order', async () => {
    const text = fc.string({ unit: 'binary', maxLength: 20 });
    const body = fc.record({ type: text, value: fc.jsonValue() });
    const message = fc.record({ src: text, dest: text, body });
    await fc.assert(
      fc.property(fc.array(message, { maxLength: 30 }), (messages) => {
        const seen: JournalEvent[] = [];
        const limits = { pageBytes: 1000, first: 100, last: 100 };
        const recorder = new MessageRecorder((event) => seen.push(event), limits);
        for (const [id, sent] of messages.entries()) {
          const envelope = new RoutedMessage(id, parseJson(JSON.stringify(sent)) as Message);
          recorder.record('send', id / 7, envelope);
          if (id % 2 === 0) recorder.drop('loss', id, envelope);
          else recorder.record('recv', id + 0.5, envelope);
        }
        expect(recorder.journal()).to.deep.equal(seen);
      }),
      { seed: 1 },
    );
  });

  it('truncates long lists and strings, with a lower list limit for client messages', () => {
    const recorder = new MessageRecorder(() => {});
    const list = Array.from({ length: 1100 }, (_, i) => i);
    const message = (src: string) => ({ src, dest: 'n1', body: { type: 'x', list, n: 1 } });
    const [server, client] = [message('n0'), message('c0')];
    const asked = new RoutedMessage(1, client);
    const text = 'a'.repeat(200_000);
    const long = { src: 'n0', dest: 'n1', body: { type: 'y', msg_id: 5, text } };
    const endless = { src: text, dest: 'n1', body: { type: text } };
    recorder.record('send', 0, new RoutedMessage(0, server));
    recorder.record('send', 0, asked);
    recorder.record('recv', 1, asked);
    recorder.record('send', 1, new RoutedMessage(2, long));
    recorder.record('send', 1, new RoutedMessage(3, endless));
    const [first, second, third, fourth, fifth] = recorder.journal();
    expect(first?.message.body['list']).to.deep.equal([...list.slice(0, 1000), '... 100 more']);
    expect(second?.message.body).to.deep.include({
      n: 1,
      list: [...list.slice(0, 50), '... 1050 more'],
    });
    expect(third?.message).to.equal(second?.message);
    expect(client.body.list).to.have.length(1100);
    expect(fourth?.message.body).to.deep.equal({
      type: 'y',
      msg_id: 5,
      text: '... 200002 characters',
    });
    const name = 'a'.repeat(1000);
    const type = '... 200002 characters';
    expect(fifth?.message).to.deep.equal({ src: name, dest: 'n1', body: { type } });
  });
});
