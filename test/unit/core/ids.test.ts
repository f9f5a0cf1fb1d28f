import { expect } from 'chai';
import { describe, it } from 'mocha';
import { compareNodeIds, isNodeId, nodeId } from '../../../pkg/core/ids.ts';

describe('node IDs', () => {
  it('sort in natural order, with n2 before n10', () => {
    const ids = ['n10', 'n2', 'n1', 'master', 'a', 'n'].map(nodeId);
    expect(ids.toSorted(compareNodeIds)).to.deep.equal(['a', 'master', 'n', 'n1', 'n2', 'n10']);
  });

  it('sort by treating up to 15 trailing digits as a number, and any earlier digits as text', () => {
    const ids = [`n2${'0'.repeat(15)}`, `n1${'9'.repeat(15)}`, `n${'9'.repeat(15)}`, 'n1a'];
    expect(ids.map(nodeId).toSorted(compareNodeIds)).to.deep.equal([2, 1, 3, 0].map((i) => ids[i]));
  });

  it('must start with a letter and have at most 32 letters, digits, hyphens, or underscores', () => {
    for (const good of ['n1', 'A', 'node-7_b']) expect(isNodeId(good), good).to.equal(true);
    for (const bad of ['', '1n', 'a b', 'n/1', 'x'.repeat(33), 7, null]) {
      expect(isNodeId(bad), String(bad)).to.equal(false);
    }
    expect(() => nodeId('../etc')).to.throw(RangeError, '../etc');
  });

  it('compare as different when they differ only in leading zeros', () => {
    expect(compareNodeIds(nodeId('n01'), nodeId('n1'))).to.be.below(0);
    expect(compareNodeIds(nodeId('n1'), nodeId('n1'))).to.equal(0);
  });
});
