import { expect } from 'chai';
import { describe, it } from 'mocha';
import { glomer } from '../../../../support/maelstrom/glomers.ts';
import { GlomerDriver, type Sent } from '../../../../support/maelstrom/maelstrom.ts';

const direct = glomer('broadcast', 'direct');

/** Sends a broadcast request to a node, and returns the messages that it then sends to its peers. */
function tell(node: GlomerDriver, message: number | bigint): Sent[] {
  node.hear('c1', { type: 'broadcast', message, msg_id: 1 });
  return node.wait(60);
}

function read(node: GlomerDriver): unknown {
  return node.hear('c1', { type: 'read', msg_id: 1 })[0]?.body['messages'];
}

/** Delivers the messages addressed to the node `to`, and returns that node's immediate responses. */
function bring(sent: readonly Sent[], from: string, to: GlomerDriver): Sent[] {
  return sent.flatMap(({ to: dest, body }) => (dest === to.node.id ? to.hear(from, body) : []));
}

describe('a rumor', () => {
  it('can carry an integer of any size', () => {
    const [a, b] = [new GlomerDriver(direct, ['n0', 'n1']), new GlomerDriver(direct, ['n1', 'n0'])];
    bring(tell(a, 2n ** 64n), 'n0', b);
    expect(read(b)).to.deep.equal([2n ** 64n]);
  });
});

describe('rumor loss recovery', () => {
  it('detects lost batches when a later batch arrives, and recovers them with one request and one response', () => {
    const [a, b] = [new GlomerDriver(direct, ['n0', 'n1']), new GlomerDriver(direct, ['n1', 'n0'])];
    // Three batches are lost, and the fourth arrives.
    for (const value of [1, 2, 3]) tell(a, value);
    bring(tell(a, 4), 'n0', b);
    expect(read(b)).to.deep.equal([4]);
    // The node waits briefly in case the missing batches are still in flight.
    expect(b.wait(190)).to.deep.equal([]);
    const request = b.wait(20);
    expect(request.map(({ to }) => to)).to.deep.equal(['n0']);
    const answer = bring(request, 'n1', a);
    expect(answer.length).to.equal(1);
    bring(answer, 'n0', b);
    expect(read(b)).to.have.members([1, 2, 3, 4]);
  });

  it("doesn't request a batch that's only delayed", () => {
    const [a, b] = [new GlomerDriver(direct, ['n0', 'n1']), new GlomerDriver(direct, ['n1', 'n0'])];
    const late = tell(a, 1);
    bring(tell(a, 2), 'n0', b);
    b.wait(150);
    bring(late, 'n0', b);
    expect(b.wait(1500)).to.deep.equal([]);
    expect(read(b)).to.have.members([1, 2]);
  });

  it('fetches a lost batch from another peer that received it', () => {
    const ids = ['n0', 'n1', 'n2'];
    const [a, b, c] = ids.map(
      (id) => new GlomerDriver(direct, [id, ...ids.filter((o) => o !== id)]),
    );
    if (a === undefined || b === undefined || c === undefined) throw new Error('three nodes');
    bring(tell(a, 1), 'n0', b);
    // n0 is unreachable, so n2 learns about the missing value from n1.
    bring(tell(b, 2), 'n1', c);
    bring(bring(c.wait(250), 'n2', b), 'n1', c);
    expect(read(c)).to.have.members([1, 2]);
  });
});

describe('a malformed gossip batch', () => {
  it("is rejected without changing the node's state", () => {
    const node = new GlomerDriver(direct, ['n0', 'n1']);
    for (const messages of [undefined, 'x', [{ kind: 'rumor' }], [{ kind: 'graft', ids: [1] }]]) {
      const body = { type: 'gossip', msg_id: 5, ...(messages === undefined ? {} : { messages }) };
      expect(node.hear('n1', body)[0]?.body).to.include({ type: 'error', code: 12 });
    }
    expect(read(node)).to.deep.equal([]);
    expect(node.logged).to.deep.equal([]);
  });
});
