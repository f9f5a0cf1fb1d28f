import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { BroadcastTree } from '../../../../../pkg/algorithms/gossip/reliable/broadcast.ts';

const [A, B, C] = [nodeId('a'), nodeId('b'), nodeId('c')];
const FRESH = { fresh: true, now: 0 };
const VAIN = { fresh: false, now: 0 };

describe('BroadcastTree', () => {
  it('adds each child once, up to the limit', () => {
    const tree = new BroadcastTree([A]);
    for (const child of [A, B, C]) tree.addChild(child, 2);
    expect(tree.children).to.deep.equal([A, B]);
    tree.removeChild(A);
    tree.addChild(C, 2);
    expect(tree.children).to.deep.equal([B, C]);
  });

  it('prunes a peer when its duplicate pushes reach the threshold', () => {
    const tree = new BroadcastTree([]);
    tree.recordPush(A, FRESH, 2);
    expect([1, 2, 3].map(() => tree.recordPush(B, VAIN, 2))).to.deep.equal([false, true, false]);
  });

  it("prunes a peer again if it's still pushing duplicates more than 250 ms later", () => {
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

  it('never prunes its parent, the last peer to push a new rumor', () => {
    const tree = new BroadcastTree([]);
    tree.recordPush(A, FRESH, 1);
    expect([1, 2, 3].map(() => tree.recordPush(A, VAIN, 1))).to.deep.equal([false, false, false]);
    tree.recordPush(B, FRESH, 1);
    expect(tree.recordPush(A, VAIN, 1)).to.equal(true);
    expect(tree.recordPush(B, VAIN, 1)).to.equal(false);
  });

  it("doesn't adopt a pruned peer as its parent", () => {
    const tree = new BroadcastTree([]);
    tree.recordPush(A, FRESH, 1);
    expect(tree.recordPush(B, VAIN, 1)).to.equal(true);
    // B sent this push before it learned that it was pruned. If B became the parent, A would be pruned next, and no
    // peer would push to this node.
    tree.recordPush(B, FRESH, 1);
    expect(tree.recordPush(A, VAIN, 1)).to.equal(false);
  });

  it('lets a pruned peer become its parent after resetPusher() is called', () => {
    const tree = new BroadcastTree([]);
    tree.recordPush(A, FRESH, 1);
    tree.recordPush(B, VAIN, 1);
    tree.resetPusher(B);
    tree.recordPush(B, FRESH, 1);
    expect(tree.recordPush(A, VAIN, 1)).to.equal(true);
  });

  it('forgets children and parents that are no longer members', () => {
    const tree = new BroadcastTree([A, B]);
    tree.recordPush(A, FRESH, 1);
    tree.retainPeers((id) => id !== A);
    expect(tree.children).to.deep.equal([B]);
    expect(tree.recordPush(A, VAIN, 1)).to.equal(true);
  });
});
