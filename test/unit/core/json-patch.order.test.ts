import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { applyPatch, diff } from '../../../pkg/core/json-patch.ts';
import { sharingParts } from '../../../pkg/user-code/plain-data.ts';

const mapping = fc
  .shuffledSubarray(['b', 'a', 'c', '2', '10'])
  .map((keys) => ({ map: Object.fromEntries(keys.map((key) => [key, 1])) }));

describe('object key order', () => {
  it('survives a snapshot and a patch', async () => {
    await fc.assert(
      fc.property(mapping, mapping, (before, after) => {
        const snapshot = sharingParts(after, before);
        expect(JSON.stringify(snapshot)).to.equal(JSON.stringify(after));
        const patched = applyPatch(before, diff(before, snapshot));
        expect(JSON.stringify(patched)).to.equal(JSON.stringify(after));
      }),
    );
  });
});
