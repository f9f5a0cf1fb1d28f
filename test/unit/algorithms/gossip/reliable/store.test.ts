import { expect } from 'chai';
import { describe, it } from 'mocha';
import * as fc from 'fast-check';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { namesIn } from '../../../../../pkg/algorithms/gossip/reliable/id-spans.ts';
import {
  RumorStore,
  type StoredRumor,
} from '../../../../../pkg/algorithms/gossip/reliable/store.ts';

function rumor(counter: number, { bytes = 10, bornAt = 0 } = {}): StoredRumor {
  const name = { origin: 'n1', counter };
  return {
    id: `n1:${counter}`,
    name,
    root: nodeId('n1'),
    direct: false,
    hops: 1,
    payload: counter,
    bytes,
    bornAt,
  };
}

const settings = { storeMax: 4, storeBytesMax: 100, horizonMs: 1000 };
const held = (store: RumorStore) => Array.from(namesIn(store.ids.spans), ({ counter }) => counter);
const sorted = (store: RumorStore) => held(store).toSorted((a, b) => a - b);

describe('RumorStore', () => {
  it('evicts the oldest rumors when it exceeds storeMax', () => {
    const store = new RumorStore(settings);
    for (let i = 1; i <= 6; i++) store.add(rumor(i));
    expect(held(store)).to.deep.equal([3, 4, 5, 6]);
  });

  it('evicts the oldest rumors when it exceeds storeBytesMax, but always keeps the newest', () => {
    const store = new RumorStore(settings);
    store.add(rumor(1, { bytes: 60 }));
    store.add(rumor(2, { bytes: 60 }));
    expect(held(store)).to.deep.equal([2]);
    store.add(rumor(3, { bytes: 500 }));
    expect(held(store)).to.deep.equal([3]);
    store.add(rumor(4));
    expect(held(store)).to.deep.equal([4]);
  });

  it('expires rumors older than horizonMs, regardless of insertion order', () => {
    const store = new RumorStore(settings);
    for (const [counter, bornAt] of [
      [1, 500],
      [2, 0],
      [3, 501],
    ] as const) {
      store.add(rumor(counter, { bornAt }));
    }
    store.expire(1000);
    expect(held(store)).to.deep.equal([1, 2, 3]);
    store.expire(1501);
    expect(held(store)).to.deep.equal([3]);
  });

  it('has the same checksum as another store exactly when they hold the same rumors', async () => {
    const counters = fc.array(fc.integer({ min: 1, max: 12 }), { maxLength: 12 });
    await fc.assert(
      fc.property(counters, counters, (some, others) => {
        const [a, b] = [some, others].map((ids) => {
          const store = new RumorStore({ ...settings, storeMax: 6, storeBytesMax: 1e9 });
          for (const counter of new Set(ids)) store.add(rumor(counter));
          return store;
        });
        if (a === undefined || b === undefined) throw new Error('unreachable');
        const same = sorted(a).join() === sorted(b).join();
        expect(JSON.stringify(a.checksum) === JSON.stringify(b.checksum)).to.equal(same);
      }),
      { numRuns: 1000 },
    );
  });

  it('returns to the empty checksum after all rumors expire', () => {
    const store = new RumorStore(settings);
    for (let i = 1; i <= 6; i++) store.add(rumor(i));
    store.expire(2000);
    expect(store.checksum).to.deep.equal({ count: 0, sum: 0 });
  });
});
