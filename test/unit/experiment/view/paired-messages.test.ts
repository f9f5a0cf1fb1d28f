import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  inferMessages,
  pairMessages,
  type PairedMessage,
} from '../../../../pkg/experiment/view/paired-messages.ts';
import { Trace } from '../../../support/experiments/records.ts';

const body = (value: number): { readonly kind: string; readonly value: number } => ({
  kind: 'value',
  value,
});

const ALL = { fromMs: 0, max: Infinity };

/** Formats each message as `from>to sentMs..receivedMs`. */
function linesOf(messages: readonly PairedMessage[]): string[] {
  return messages.map(({ from, to, sentMs, receivedMs, fate }) => {
    return `${from}>${to} ${sentMs}..${fate === 'dropped' ? fate : (receivedMs ?? '')}`;
  });
}

describe('pairMessages', () => {
  it('matches each receive to the earliest unmatched send with the same body', () => {
    const { records } = new Trace()
      .add('n1', 'send', { to: 'n2', body: body(1) }, 1)
      .add('n1', 'send', { to: 'n2', body: body(2) }, 2)
      .add('n1', 'send', { to: 'n2', body: body(1) }, 3)
      .add('n1', 'drop', { to: 'n3', body: body(1) }, 3.5)
      .add('n2', 'receive', { from: 'n1', body: body(2) }, 4)
      .add('n2', 'receive', { from: 'n1', body: body(1) }, 5);
    expect(linesOf(pairMessages(records, ALL).shown)).to.deep.equal([
      'n1>n2 1..5',
      'n1>n2 2..4',
      'n1>n2 3..',
      'n1>n3 3.5..dropped',
    ]);
  });

  it('never shows a message arriving before it was sent, even with clock skew', () => {
    const { records } = new Trace()
      .add('n2', 'receive', { from: 'n1', body: body(1) }, 4)
      .add('n1', 'send', { to: 'n2', body: body(1) }, 5);
    expect(linesOf(pairMessages(records, ALL).shown)).to.deep.equal(['n1>n2 5..5']);
  });
});

describe('pairMessages with a time window', () => {
  const { records } = new Trace()
    .add('n1', 'send', { to: 'n2', id: 1, body: body(1) }, 1)
    .add('n1', 'drop', { to: 'n3', body: body(1) }, 2)
    .add('n1', 'send', { to: 'n2', id: 2, copies: 2, body: body(1) }, 3)
    .add('n1', 'send', { to: 'n2', id: 4, body: body(1) }, 4)
    .add('n2', 'receive', { from: 'n1', id: 1, body: body(1) }, 5)
    .add('n2', 'receive', { from: 'n1', id: 3, body: body(1) }, 6)
    .add('n2', 'receive', { from: 'n1', id: 4, body: body(1) }, 7);

  it('shows messages starting at fromMs, but counts all of them', () => {
    const { shown, sent, dropped } = pairMessages(records, { fromMs: 3, max: 2 });
    expect(linesOf(shown)).to.have.members(['n1>n2 3..', 'n1>n2 3..6']);
    expect({ sent, dropped }).to.deep.equal({ sent: 5, dropped: 1 });
  });

  it('includes earlier messages when there are too few after fromMs to fill the window', () => {
    const { shown } = pairMessages(records, { fromMs: 4, max: 3 });
    expect(linesOf(shown)).to.have.members(['n1>n2 3..', 'n1>n2 3..6', 'n1>n2 4..7']);
  });
});

describe('inferMessages', () => {
  it("treats a value as sent when the sender's round starts, and as received when the receiver uses it", () => {
    const { records } = new Trace()
      .add('n1', 'round', { round: 0, value: 1, heard: [] }, 1)
      .add('n2', 'round', { round: 0, value: 3, heard: [] }, 2)
      .add(
        'n1',
        'round',
        {
          round: 1,
          value: 2,
          heard: [
            ['n1', 1],
            ['n2', 3],
          ],
        },
        9,
      );
    expect(linesOf(inferMessages(records, Infinity).shown)).to.deep.equal(['n2>n1 2..9']);
  });
});
