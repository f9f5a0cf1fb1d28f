import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { applyOverrides, assignmentText } from '../../../pkg/config/overrides.ts';

describe('a printed --set argument', () => {
  it('has no double quotes for a mapping', () => {
    expect(assignmentText({ name: 'a', value: { min: 1, edge: 'n1 > n2' } })).to.equal(
      'a={min: 1, edge: n1 > n2}',
    );
  });

  it('is read back as the same value', async () => {
    const tricky = fc.constantFrom(
      'true',
      'a b',
      '007',
      '1e3',
      '1/3',
      '1,5',
      '::',
      "it's",
      'a\n',
      'a:b',
      '1_000',
      'no',
    );
    const scalar = fc.oneof(
      tricky,
      fc.string(),
      fc.integer(),
      fc.boolean(),
      fc.constantFrom(0.1, 1e-9),
    );
    const values = fc.oneof(
      scalar,
      fc.array(scalar),
      scalar.map((key) => ({ key })),
    );
    await fc.assert(
      fc.property(values, (value) => {
        const sets = [assignmentText({ name: 'a', value })];
        expect(applyOverrides({}, { sets }).value, sets[0]).to.deep.equal({ a: value });
      }),
      { numRuns: 500 },
    );
  });
});
