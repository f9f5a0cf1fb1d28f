/** Tests that `packCopy` takes a snapshot of a value and reads each property only once. */
import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { canonicalText } from '../../../../pkg/wire/values/canonical.ts';
import { packCopy } from '../../../../pkg/wire/values/pack.ts';
import { unpack } from '../../../../pkg/wire/values/unpack.ts';
import { roundTripThroughFrame } from '../../../support/values.ts';

/** Arbitrary values, including dates, maps, sets, and BigInts. */
const ANYTHING = fc.anything({ withDate: true, withMap: true, withSet: true, withBigInt: true });

describe('packCopy', () => {
  it('shares no objects with the original value', async () => {
    const property = fc.property(fc.array(ANYTHING), (items) => {
      const value = { items, again: items };
      const objects = new Set(objectsIn(value));
      for (const packed of [packCopy(items), packCopy(value)]) {
        for (const object of objectsIn(packed)) expect(objects.has(object)).to.equal(false);
      }
    });
    await fc.assert(property, { seed: 1 });
  });

  it('invokes a getter exactly once, regardless of the surrounding values', () => {
    const beside = [1, undefined, new Map(), Symbol.iterator.toString(), NaN];
    for (const other of beside) {
      let times = 0;
      const inner = {
        get times() {
          times += 1;
          return { now: times };
        },
      };
      for (const value of [
        { inner, other },
        { other, inner },
        [inner, other, inner],
        { deep: [{ inner }], other },
      ]) {
        times = 0;
        const copy = unpack(packCopy(value));
        expect(times).to.equal(1);
        expect(canonicalText(copy)).to.include('{"now":1}');
      }
    }
  });

  it('preserves a byte order mark at the start of a key of any length', () => {
    for (const length of [0, 1, 39, 40, 41, 64, 300]) {
      const key = `\uFEFF${'k'.repeat(length)}`;
      expect(Object.keys(Object(roundTripThroughFrame({ [key]: 1 })))).to.deep.equal([key]);
    }
  });
});

function objectsIn(value: unknown, found = new Set<object>()): Set<object> {
  if (typeof value !== 'object' || value === null || found.has(value)) return found;
  found.add(value);
  for (const item of Object.values(value)) objectsIn(item, found);
  return found;
}
