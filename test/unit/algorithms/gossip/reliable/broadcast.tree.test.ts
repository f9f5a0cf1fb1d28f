import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { BroadcastTree } from '../../../../../pkg/algorithms/gossip/reliable/broadcast.ts';

const [A, B, C] = [nodeId('a'), nodeId('b'), nodeId('c')];
const FRESH = { fresh: true, now: 0 };
const VAIN = { fresh: false, now: 0 };

describe('BroadcastTree', () => {
  it('takes on children, each once, while there is room', () => {
    const tree = new BroadcastTree([A]);
    for (const child of [A, B, C]) tree.addChild(child, 2);
    expect(tree.children).to.deep.equal([A, B]);
    tree.removeChild(A);
    tree.addChild(C, 2);
    expect(tree.children).to.deep.equal([B, C]);
  });

  it('has a peer told to stop once it has pushed so often in vain', () => {
    const tree = new BroadcastTree([]);
    tree.recordPush(A, FRESH, 2);
    expect([1, 2, 3].map(() => tree.recordPush(B, VAIN, 2))).to.deep.equal([false, true, false]);
  });

  it('has it told again when it goes on for more than a quarter of a second', () => {
    const tree = new BroadcastTree([]);
    tree.recordPush(A, FRESH, 1);
    const at = [0, 250, 251, 500, 502];
    expect(at.map((now) => tree.recordPush(B, { fresh: false, now }, 1))).to.deep.equal([
      true,
      false,
      true,
      false,
      true,
    ]);
  });

  it('never has its parent told to stop, who is whoever pushed something new last', () => {
    const tree = new BroadcastTree([]);
    tree.recordPush(A, FRESH, 1);
    expect([1, 2, 3].map(() => tree.recordPush(A, VAIN, 1))).to.deep.equal([false, false, false]);
    tree.recordPush(B, FRESH, 1);
    expect(tree.recordPush(A, VAIN, 1)).to.equal(true);
    expect(tree.recordPush(B, VAIN, 1)).to.equal(false);
  });

  it('takes nobody for its parent whom it has told to stop', () => {
    const tree = new BroadcastTree([]);
    tree.recordPush(A, FRESH, 1);
    expect(tree.recordPush(B, VAIN, 1)).to.equal(true);
    // This was on its way. Were B the parent now, A would be told to stop next, and nobody would be left.
    tree.recordPush(B, FRESH, 1);
    expect(tree.recordPush(A, VAIN, 1)).to.equal(false);
  });

  it('forgives a peer that it asks to be its parent', () => {
    const tree = new BroadcastTree([]);
    tree.recordPush(A, FRESH, 1);
    tree.recordPush(B, VAIN, 1);
    tree.resetPusher(B);
    tree.recordPush(B, FRESH, 1);
    expect(tree.recordPush(A, VAIN, 1)).to.equal(true);
  });

  it('keeps members only', () => {
    const tree = new BroadcastTree([A, B]);
    tree.recordPush(A, FRESH, 1);
    tree.retainPeers((id) => id !== A);
    expect(tree.children).to.deep.equal([B]);
    expect(tree.recordPush(A, VAIN, 1)).to.equal(true);
  });
});
