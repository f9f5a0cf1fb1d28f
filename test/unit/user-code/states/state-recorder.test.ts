/* oxlint-disable typescript/no-explicit-any */
import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { Realm } from '../../../../pkg/user-code/sandbox/realm.ts';
import {
  StateRecorder,
  isBuiltInPrototype,
} from '../../../../pkg/user-code/states/state-recorder.ts';

const index = fc.nat(5);
const leaf = fc.constantFrom(0, -0, 1, 'a', null, undefined, Infinity, Number.NaN, 1n);
const edit = fc.record({ target: index, key: fc.nat(2), source: index, leaf, kind: fc.nat(2) });

/** Creates six containers that the edits can link together arbitrarily, including in cycles. */
function containers(): any[] {
  return [{}, {}, [], [], new Set(), new Map()];
}

function apply(all: any[], { target, key, source, leaf: value, kind }: any): void {
  const [container, item] = [all[target], kind === 0 ? value : all[source]];
  if (kind === 2 && 'delete' in container) container.delete([...container.keys()][0]);
  else if (kind === 2) delete container[key];
  else if (container instanceof Set) container.add(item);
  else if (container instanceof Map) container.set(key, item);
  else container[key] = item;
}

describe('isBuiltInPrototype', () => {
  for (const [source, expected] of [
    ['Date', true],
    ['Map', true],
    ['class Date {}', false],
    ['class Date extends Map {}', false],
    ['class Date extends globalThis.Date {}', false],
    ['class Deadline extends Date {}', false],
  ] as const) {
    it(`returns ${expected} for "${source}" in a protocol`, () => {
      const { prototype } = Realm.fresh(`exports.default = ${source};`).load() as any;
      expect(isBuiltInPrototype(prototype)).to.equal(expected);
    });
  }
});

describe('StateRecorder', () => {
  it('gives the same record as a new recorder after any series of changes @slow', async () => {
    await fc.assert(
      fc.property(fc.array(edit, { maxLength: 30, size: 'max' }), (edits) => {
        const [state, recorder] = [containers(), new StateRecorder()];
        for (const each of edits) {
          apply(state, each);
          const recorded = recorder.record(state);
          expect(JSON.stringify(recorded)).to.equal(
            JSON.stringify(new StateRecorder().record(state)),
          );
          expect(recorder.record(state), 'with no change').to.equal(recorded);
        }
      }),
      { numRuns: 500 },
    );
  });

  it('returns the previous record when the state is replaced by an equal copy', () => {
    const recorder = new StateRecorder();
    const first = recorder.record({ log: [{ term: 1 }] });
    expect(recorder.record({ log: [{ term: 1 }] })).to.equal(first);
  });

  it('omits the "types" field when the state is plain data', () => {
    expect(new StateRecorder().record({ log: [1, 'a', null, { b: true }] }).types).to.equal(
      undefined,
    );
  });

  it('detects a deleted property even if the prototype has a property with the same name and value', () => {
    const entry = Object.assign(Object.create({ done: true }), { term: 1, done: true });
    const recorder = new StateRecorder();
    recorder.record([entry]);
    delete entry.done;
    expect(recorder.record([entry]).state).to.deep.equal([{ term: 1 }]);
  });
});
