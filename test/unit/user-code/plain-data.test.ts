import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { takeSnapshot } from '../../../pkg/user-code/plain-data.ts';

const { state } = fc.letrec<{ state: unknown }>((tie) => ({
  state: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(0, 1, 'a', null, undefined, Infinity, 1n),
    fc.array(tie('state'), { maxLength: 2 }),
    fc.array(tie('state'), { maxLength: 2 }).map((items) => new Set(items)),
    fc.dictionary(fc.constantFrom('a', 'b'), tie('state')),
  ),
}));

describe('takeSnapshot', () => {
  it("gives the same snapshot whether or not it reuses the previous one's parts", () => {
    fc.assert(
      fc.property(state, state, (before, after) => {
        const reused = takeSnapshot([after], takeSnapshot([before]));
        expect(JSON.stringify(reused)).to.equal(JSON.stringify(takeSnapshot([after])));
      }),
      { numRuns: 2000 },
    );
  });

  it('returns the previous snapshot itself if nothing changed', () => {
    fc.assert(
      fc.property(state, (value) => {
        const before = takeSnapshot([value]);
        expect(takeSnapshot([value], before)).to.equal(before);
      }),
    );
  });

  it('notices a deleted field even if the object inherits an equal one', () => {
    const entry = Object.assign(Object.create({ done: true }), { term: 1, done: true });
    const before = takeSnapshot([entry]);
    delete entry.done;
    expect(takeSnapshot([entry], before)).to.deep.equal([{ term: 1 }]);
  });
});
