import { expect } from 'chai';
import { describe, it } from 'mocha';
import { InvariantError } from '../../../pkg/core/errors.ts';
import { itemAt } from '../../../pkg/core/item-at.ts';

describe('itemAt', () => {
  it('returns the item, even if it is falsy', () => {
    expect([itemAt([0, null], 0), itemAt([0, null], 1)]).to.deep.equal([0, null]);
  });

  for (const index of [-1, 2, 0.5, Number.NaN]) {
    it(`throws for the index ${index}`, () => {
      expect(() => itemAt(new Float64Array(2), index)).to.throw(InvariantError, String(index));
    });
  }
});
