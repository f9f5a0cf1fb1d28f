import { expect } from 'chai';
import { describe, it } from 'mocha';
import { readServiceMessage, writeServiceMessage } from '../../../pkg/services/message.ts';

const ME = { state: 'alive', incarnation: 1, info: {} };

/** Valid messages in their wire format. */
const GOOD: readonly object[] = [
  { kind: 'answer', id: 1, answer: [null] },
  {
    kind: 'call',
    id: 1,
    epoch: 2,
    service: 's',
    method: 'm',
    gid: undefined,
    args: [],
    silent: false,
  },
  { kind: 'gossip', gid: 'g', mode: 'spec', body: { kind: 'heard', id: 'a:1', fresh: true } },
  { kind: 'gossip', gid: 'g', mode: 'reliable', body: { kind: 'prune', origin: 'a' } },
  {
    kind: 'gossip',
    gid: 'g',
    mode: 'spec',
    sentAt: 7,
    body: { kind: 'heard', id: 'a:1', fresh: true },
  },
  { kind: 'membership', body: { kind: 'news', me: ME, updates: [] } },
];

const BAD: readonly unknown[] = [
  undefined,
  null,
  [],
  { kind: 'gossip' },
  { kind: 'gossip', gid: 'g', mode: 'spec', body: { kind: 'prune', origin: 'a' } },
  { kind: 'gossip', gid: 'g', mode: 'fast', body: { kind: 'heard', id: 'a:1', fresh: true } },
  { kind: 'gossip', gid: 7, mode: 'spec', body: { kind: 'heard', id: 'a:1', fresh: true } },
  {
    kind: 'gossip',
    gid: 'x'.repeat(257),
    mode: 'spec',
    body: { kind: 'heard', id: 'a:1', fresh: true },
  },
  { kind: 'gossip', gid: 'g', mode: 'reliable', body: null },
  { kind: 'membership' },
  { kind: 'membership', body: { kind: 'news', me: ME } },
  { kind: 'answer' },
  { kind: 'other' },
];

describe('a service message', () => {
  it('parses unchanged when it is valid', () => {
    for (const message of GOOD) expect(readServiceMessage(message)).to.deep.equal(message);
  });

  it('encodes the same way each time and survives a round trip', () => {
    const messages = [...GOOD, ...GOOD].map((message) => readServiceMessage(message));
    for (const message of messages) {
      const body = writeServiceMessage(message);
      expect(writeServiceMessage(message)).to.equal(body);
      expect(readServiceMessage(body)).to.deep.equal(message);
    }
  });

  it("is rejected when it is invalid JSON, isn't an object, or is nested a million levels deep @slow", () => {
    const deep = '['.repeat(1_000_000) + ']'.repeat(1_000_000);
    for (const bad of [undefined, 7, '', '{', 'null', '[]', deep, `{"kind":${deep}}`]) {
      expect(() => readServiceMessage(bad)).to.throw();
    }
  });

  it("is rejected when its envelope is malformed or its body doesn't match its protocol", () => {
    for (const bad of BAD) {
      expect(() => readServiceMessage(bad), JSON.stringify(bad))
        .to.throw()
        .with.property('code', 'ERR_BAD_SHAPE');
    }
  });
});
