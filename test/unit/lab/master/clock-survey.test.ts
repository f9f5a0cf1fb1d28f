import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { surveyClocks } from '../../../../pkg/lab/master/clock-survey.ts';

const [N1, N2] = ['n1', 'n2'].map(nodeId) as [never, never];

/** Fakes a master whose peer's clock is `aheadMs` ahead. `trips` gives each round trip's request and reply delays. */
function master(aheadMs: number, trips: readonly (readonly [there: number, back: number])[]) {
  let [now, trip] = [1000, 0];
  return {
    now: () => now,
    requestTime: async (id: string) => {
      if (id === N2) return undefined;
      const [there, back] = trips[trip++ % trips.length]!;
      const theirs = now + there + aheadMs;
      now += there + back;
      return theirs;
    },
  };
}

describe('surveyClocks', () => {
  it('estimates an offset within its error bound, even with asymmetric delays', async () => {
    const way = fc.double({ min: 0.01, max: 50, noNaN: true });
    const trips = fc.array(fc.tuple(way, way), { minLength: 1, maxLength: 5 });
    await fc.assert(
      fc.property(fc.double({ min: -1e4, max: 1e4, noNaN: true }), trips, async (ahead, ways) => {
        const found = (await surveyClocks([N1], master(ahead, ways))).get(N1)!;
        expect(Math.abs(found.offsetMs - ahead)).at.most(found.errorMs + 1e-6);
        const shortest = Math.min(...ways.map(([there, back]) => there + back));
        // The survey stops early once the error is within 0.5 ms, so allow that much even if a later round trip would
        // be shorter.
        expect(found.errorMs).at.most(Math.max(0.5, shortest) + 1e-6);
      }),
      { seed: 7 },
    );
  });

  it('uses the shortest round trip and stops once the estimate is precise enough', async () => {
    const found = await surveyClocks(
      [N1],
      master(20, [
        [9, 1],
        [1, 1],
        [0.1, 0.1],
        [0, 0],
      ]),
    );
    expect(found.get(N1)?.offsetMs).closeTo(20, 1e-6);
    expect(found.get(N1)?.errorMs).closeTo(0.1, 1e-6);
  });

  it('reports a zero offset when the measured offset is within the measurement error', async () => {
    const found = await surveyClocks([N1], master(0, [[9, 1]]));
    expect(found.get(N1)).to.deep.equal({ offsetMs: 0, errorMs: 9 });
  });

  it("omits nodes that don't respond", async () => {
    expect([...(await surveyClocks([N1, N2], master(5, [[1, 1]]))).keys()]).to.deep.equal([N1]);
  });
});
