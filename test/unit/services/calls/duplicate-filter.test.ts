import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { CallWindow, DuplicateFilter } from '../../../../pkg/services/calls/duplicate-filter.ts';
import { nodeId } from '../../../../pkg/core/ids.ts';

const WINDOW = 1024;
const PEER = nodeId('n1');

describe('duplicate call filtering', () => {
  it('accepts each ID exactly once despite reordering and duplicates within the window', async () => {
    const arrivals = fc.integer({ min: 1, max: 300 }).chain((count) => {
      const ids = Array.from({ length: count }, (_, i) => i + 1);
      const more = fc.array(fc.constantFrom(...ids), { maxLength: 300 });
      return more.chain((extra) =>
        fc.shuffledSubarray([...ids, ...extra], { minLength: count + extra.length }),
      );
    });
    await fc.assert(
      fc.property(arrivals, (ids) => {
        const served = new CallWindow();
        const taken = ids.filter((id) => served.accept(id));
        expect(taken).to.deep.equal([...new Set(ids)]);
      }),
    );
  });

  it('accepts each ID at most once for any sequence of IDs', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(5000), { maxLength: 500 }), (ids) => {
        const served = new CallWindow();
        const taken = ids.filter((id) => served.accept(id));
        expect(new Set(taken).size).to.equal(taken.length);
      }),
    );
  });

  it('accepts a late ID within the window and rejects older IDs', () => {
    for (const late of [1, 2, WINDOW - 1]) {
      const served = new CallWindow();
      expect(served.accept(WINDOW + 500)).to.equal(true);
      expect(served.accept(WINDOW + 500 - late), `${late} late`).to.equal(true);
    }
    for (const late of [WINDOW, WINDOW + 1, WINDOW + 499]) {
      const served = new CallWindow();
      served.accept(WINDOW + 500);
      expect(served.accept(WINDOW + 500 - late), `${late} late`).to.equal(false);
    }
  });

  it('behaves like an unbounded set when all IDs are within the window', async () => {
    const hops = fc.array(fc.record({ ahead: fc.nat(40), back: fc.nat(WINDOW - 1) }), {
      maxLength: 400,
    });
    await fc.assert(
      fc.property(hops, (list) => {
        const served = new CallWindow();
        const seen = new Set<number>();
        let newest = 0;
        for (const { ahead, back } of list) {
          newest += ahead;
          const id = Math.max(1, newest - back);
          newest = Math.max(newest, id);
          expect(served.accept(id)).to.equal(!seen.has(id));
          seen.add(id);
        }
      }),
    );
  });

  it('rejects zero and negative IDs', () => {
    const served = new CallWindow();
    expect([0, -1, -Infinity].map((id) => served.accept(id))).to.deep.equal([false, false, false]);
  });

  it("accepts each call once when calls from a peer's previous epoch arrive late", () => {
    const served = new DuplicateFilter();
    const calls = [
      [11, 1],
      [11, 2],
      [22, 1],
      [11, 2],
      [22, 1],
      [11, 3],
      [22, 2],
    ] as const;
    expect(calls.map(([epoch, id]) => served.accept(PEER, epoch, id))).to.deep.equal([
      true,
      true,
      true,
      false,
      false,
      true,
      true,
    ]);
  });

  it("remembers only a peer's eight most recent epochs", () => {
    const served = new DuplicateFilter();
    for (let epoch = 1; epoch <= 9; epoch++) served.accept(PEER, epoch, 1);
    expect(served.accept(PEER, 2, 1), 'the eighth before').to.equal(false);
    expect(served.accept(PEER, 1, 1), 'the ninth before').to.equal(true);
  });
});
