import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Json } from '../../../../../pkg/core/json.ts';
import { roundedJson, stateChanges } from '../../../../../pkg/kinds/protocol/view/step-words.ts';

const changes = (before: Json, after: Json): readonly string[] =>
  stateChanges({ x: before }, { x: after }, roundedJson);

const entries = (keys: string): Json => keys.split('').map((key) => [key, key.charCodeAt(0)]);

describe('stateChanges', () => {
  it('shows a small Map in full when an entry is deleted', () => {
    expect(changes(entries('ab'), entries('b'))).to.deep.equal([
      'state.x: [["a",97],["b",98]] → [["b",98]]',
    ]);
  });

  it('shows only the deleted entry of a large Map, not the entries that shifted', () => {
    expect(changes(entries('abcdefgh'), entries('abcdefh'))).to.deep.equal([
      'state.x: removed ["g",103]',
    ]);
  });

  it('gives the index of entries that are added to or removed from the end of a log', () => {
    const log = [1, 2, 3, 4, 5, 6];
    expect(changes(log, [...log, 7])).to.deep.equal(['state.x[6]: 7']);
    expect(changes(log, log.slice(0, 5))).to.deep.equal(['state.x[5]: 6 → removed']);
  });

  it('shows extra digits when rounding would hide a change, and reports nothing for an unchanged value', () => {
    expect(changes(1.0000001, 1.0000002)).to.deep.equal(['state.x: 1.0000001 → 1.0000002']);
    expect(changes({ a: [1], constructor: 2 }, { constructor: 2, a: [1] })).to.deep.equal([]);
  });
});
