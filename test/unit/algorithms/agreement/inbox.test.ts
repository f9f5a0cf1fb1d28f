import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Inbox } from '../../../../pkg/algorithms/agreement/inbox.ts';
import { nodeId } from '../../../../pkg/core/ids.ts';

const [N1, N2] = [nodeId('n1'), nodeId('n2')];

describe('Inbox', () => {
  it('buffers a value until its round starts', () => {
    const inbox = new Inbox<string>(5);
    inbox.record(1, N1, 'early');
    inbox.record(0, N2, 'on time');
    expect([inbox.take(2), inbox.buffered]).to.deep.equal([[[N2, 'on time']], 1]);

    inbox.open(1);
    expect([inbox.take(2), inbox.buffered]).to.deep.equal([[[N1, 'early']], 0]);
    expect(inbox.counters.early).to.equal(1);
  });

  it('counts and drops values that are late, repeated, or past the round limit', () => {
    const inbox = new Inbox<number>(5);
    inbox.open(1);
    for (const [value, round] of [1, 1, 0, 6].entries()) inbox.record(round, N1, value);
    expect(inbox.pending(4)).to.deep.equal([[1, [[N1, 0]]]]);
    expect(inbox.counters).to.include({ duplicate: 1, late: 1, beyond: 1 });
  });
});
