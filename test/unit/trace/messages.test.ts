import { expect } from 'chai';
import { describe, it } from 'mocha';
import { MessageReader } from '../../../pkg/trace/messages.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { Trace } from '../../support/experiments/records.ts';

const [A, B] = [
  { kind: 'value', value: 1 },
  { kind: 'value', value: 2 },
];

/** Formats each message like `n1>n2 1..4 received`, in the order that their outcomes became known. */
function messagesOf(records: readonly TraceRecord[]): string[] {
  const found: string[] = [];
  const reader = new MessageReader(({ from, to, sentMs, receivedMs, fate }) => {
    found.push(`${from}>${to} ${sentMs}..${receivedMs ?? ''} ${fate}`);
  });
  for (const record of records) reader.observe(record);
  reader.end();
  return found;
}

describe('MessageReader', () => {
  it('pairs "send" and "receive" records by message ID, treating each duplicate separately', () => {
    const { records } = new Trace()
      .add('n1', 'send', { to: 'n2', id: 1, copies: 2, body: A }, 1)
      .add('n1', 'send', { to: 'n2', id: 3, body: A }, 2)
      .add('n2', 'receive', { from: 'n1', id: 3, body: A }, 3)
      .add('n2', 'receive', { from: 'n1', id: 2, body: A }, 4)
      .add('n2', 'receive', { from: 'n1', id: 1, body: A }, 5);
    expect(messagesOf(records)).to.deep.equal([
      'n1>n2 2..3 received',
      'n1>n2 1..4 received',
      'n1>n2 1..5 received',
    ]);
  });

  it('pairs a "receive" record with a "send" record that appears later in the trace', () => {
    const { records } = new Trace()
      .add('n2', 'receive', { from: 'n1', id: 1, body: A }, 1)
      .add('n1', 'send', { to: 'n2', id: 1, body: A }, 1.1);
    expect(messagesOf(records)).to.deep.equal(['n1>n2 1.1..1 received']);
  });

  it('classifies undelivered messages as "dropped", "lost", or "open" (still in flight)', () => {
    const { records } = new Trace()
      .add('n1', 'drop', { to: 'n2', body: A }, 1)
      .add('n1', 'send', { to: 'n2', id: 1, body: A }, 2)
      .add('n1', 'send', { to: 'n3', id: 1, body: A }, 3)
      .add('n1', 'send', { to: 'n4', id: 1, body: A }, 4)
      .add('master', 'gone', { id: 'n3' }, 5)
      .add('n2', 'receive', { from: 'n1', id: 1, over: true, body: A }, 6);
    expect(messagesOf(records)).to.deep.equal([
      'n1>n2 1.. dropped',
      'n1>n2 2.. open',
      'n1>n3 3.. lost',
      'n1>n4 4.. open',
    ]);
  });

  it('matches messages by content in older traces that have no IDs', () => {
    const { records } = new Trace()
      .add('n1', 'send', { to: 'n2', body: A }, 1)
      .add('n1', 'send', { to: 'n2', body: B }, 2)
      .add('n2', 'receive', { from: 'n1', body: B }, 3)
      .add('n2', 'receive', { from: 'n1', body: A }, 4);
    expect(messagesOf(records)).to.deep.equal(['n1>n2 2..3 received', 'n1>n2 1..4 received']);
  });
});
