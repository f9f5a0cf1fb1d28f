import { expect } from 'chai';
import { describe, it } from 'mocha';
import { VectorSet } from '../../../../pkg/sim/explore/vector-set.ts';

describe('VectorSet', () => {
  it('stores a list that is larger than its current capacity', () => {
    const set = new VectorSet();
    const long = Array.from({ length: 100_000 }, (_, i) => i - 5);
    expect([set.add([1]), set.add(long), set.add([]), set.add(long)]).to.deep.equal([0, 1, 2, 1]);
    expect(set.get(1)).to.deep.equal(long);
  });

  it('numbers distinct lists in insertion order as it grows past its initial capacity', () => {
    const lists = Array.from({ length: 3000 }, (_, i) => [...Array(i % 3).fill(0), -1, 70_000 * i]);
    const set = new VectorSet();
    const numbers = [[], ...lists, ...lists, []].map((list) => set.add(list));
    const once = lists.map((_, i) => i + 1);
    expect(numbers).to.deep.equal([0, ...once, ...once, 0]);
    expect(once.map((number) => set.get(number))).to.deep.equal(lists);
  });
});
