import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../pkg/core/ids.ts';
import { Directory } from '../../../pkg/sim/directory.ts';

/** IDs that are easily confused with each other or with a number. */
const IDS = 'n1 n2 n10 n01 n001 n n0 n00 n1a na n-1 N1 m1 n9999999 n10000000 node-7 n12_ n1n'
  .split(' ')
  .map(nodeId);

describe('Directory', () => {
  it('numbers IDs in insertion order, regardless of their format', () => {
    const directory = new Directory();
    expect(IDS.map((id) => directory.add(id))).to.deep.equal([...IDS.keys()]);
    expect(IDS.map((id) => directory.numberOf(id))).to.deep.equal([...IDS.keys()]);
    expect([...IDS.keys()].map((number) => directory.idOf(number))).to.deep.equal(IDS);
  });

  it('returns the existing number when an ID is added again', () => {
    const directory = new Directory();
    for (const id of IDS) directory.add(id);
    expect(IDS.toReversed().map((id) => directory.add(id))).to.deep.equal(
      [...IDS.keys()].toReversed(),
    );
  });

  it('returns undefined for an ID that was never added, even if similar IDs were', () => {
    for (const [index, id] of IDS.entries()) {
      const directory = new Directory();
      for (const other of IDS.toSpliced(index, 1)) directory.add(other);
      expect(directory.numberOf(id), id).to.equal(undefined);
    }
  });
});
