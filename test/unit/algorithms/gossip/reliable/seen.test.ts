import { expect } from 'chai';
import { describe, it } from 'mocha';
import * as fc from 'fast-check';
import { SeenIds, CounterSet } from '../../../../../pkg/algorithms/gossip/reliable/seen.ts';

const name = (counter: number, origin = 'n1') => ({ origin, counter });

describe('CounterSet', () => {
  it('behaves like a Set for any insertion order', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: 60 }), { maxLength: 120 }), (counters) => {
        const [set, naive] = [new CounterSet(), new Set<number>()];
        for (const counter of counters) {
          expect(set.has(counter)).to.equal(naive.has(counter));
          expect(set.add(counter, 0, 1000)).to.equal(!naive.has(counter));
          naive.add(counter);
        }
        for (let counter = 1; counter <= 62; counter++) {
          expect(set.has(counter), `${counter}`).to.equal(naive.has(counter));
        }
      }),
      { numRuns: 500 },
    );
  });

  it('stores an extra range for each gap in the counters, and none once the gaps are filled', () => {
    const set = new CounterSet();
    for (const counter of [2, 4, 6, 5]) set.add(counter, 0, 1000);
    expect(set.runs).to.equal(2);
    for (const counter of [1, 3]) set.add(counter, 0, 1000);
    expect(set.runs).to.equal(0);
    expect(set.has(6)).to.equal(true);
    expect(set.has(7)).to.equal(false);
  });

  it('keeps the number of ranges within the limit without forgetting any added counter', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 1, max: 500 }), { maxLength: 200 }),
        fc.integer({ min: 1, max: 5 }),
        (counters, runsMax) => {
          const set = new CounterSet();
          const naive = new Set<number>();
          for (const [at, counter] of counters.entries()) {
            set.add(counter, at, runsMax);
            set.giveUpBefore(at - 20);
            naive.add(counter);
            expect(set.runs).to.be.at.most(runsMax);
            for (const added of naive) expect(set.has(added), `${added}`).to.equal(true);
          }
        },
      ),
    );
  });
});

describe('SeenIds', () => {
  const settings = { originsMax: 3, runsMax: 100, horizonMs: 1000 };

  it('reports an ID as new only the first time', () => {
    const seen = new SeenIds(settings);
    expect(seen.add(name(2), 0)).to.equal(true);
    expect(seen.add(name(2), 0)).to.equal(false);
    expect(seen.add(name(2, 'n2'), 0)).to.equal(true);
    expect(seen.has(name(1), 0)).to.equal(false);
  });

  it('treats the IDs in a gap as seen only after the gap is older than horizonMs', () => {
    const seen = new SeenIds(settings);
    seen.add(name(5), 100);
    expect(seen.has(name(4), 1100)).to.equal(false);
    expect(seen.has(name(4), 1101)).to.equal(true);
    expect(seen.has(name(6), 1101)).to.equal(false);
  });

  it("measures a gap's age from when it first appeared, even if it's later split", () => {
    const seen = new SeenIds(settings);
    seen.add(name(9), 0);
    seen.add(name(5), 900);
    seen.add(name(12), 900);
    expect(seen.has(name(7), 1001)).to.equal(true);
    expect(seen.has(name(11), 1001)).to.equal(false);
  });

  it('evicts the least recently used origin', () => {
    const seen = new SeenIds(settings);
    for (const origin of ['a', 'b', 'c']) seen.add(name(1, origin), 0);
    seen.has(name(1, 'a'), 0);
    seen.add(name(1, 'd'), 0);
    expect(seen.has(name(1, 'b'), 0)).to.equal(false);
    for (const origin of ['a', 'c', 'd']) expect(seen.has(name(1, origin), 0)).to.equal(true);
  });
});
