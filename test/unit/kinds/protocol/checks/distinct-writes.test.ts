import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../../../pkg/core/random.ts';
import {
  canOrderValues,
  hasDistinctWrites,
} from '../../../../../pkg/kinds/protocol/checks/distinct-writes.ts';
import { searchRegister, type RegisterCall } from '../../../../../pkg/checkers/register-search.ts';

/** Call i takes effect at time i. Some reads return the wrong value, and clock error widens every interval. */
function historyOf(
  random: Random,
  length: number,
  errorMs: number,
  wrongShare: number,
): RegisterCall[] {
  let latest = 0;
  const calls = Array.from({ length }, (_, at) => {
    const isWrite = random.float() < 0.5;
    const isPending = isWrite && random.float() < 0.25;
    const seen = random.float() < wrongShare ? Math.floor(random.float() * (latest + 2)) : latest;
    return {
      from: isWrite ? undefined : seen,
      to: isWrite ? ++latest : undefined,
      invoked: at - random.float() - errorMs * random.float(),
      returned: isPending ? undefined : at + random.float() + errorMs * random.float(),
    };
  });
  const times = calls
    .flatMap(({ invoked, returned = Infinity }) => [invoked, returned])
    .toSorted((a, b) => a - b);
  return calls
    .map((call) => ({
      ...call,
      invoked: times.indexOf(call.invoked),
      returned: call.returned && times.indexOf(call.returned),
    }))
    .toSorted((a, b) => a.invoked - b.invoked);
}

describe('the direct test of linearizability', () => {
  for (const errorMs of [0, 3]) {
    it(`agrees with the search on histories with pending writes and ${errorMs} ms of clock error`, () => {
      let linearizable = 0;
      for (let seed = 1; seed <= 2000; seed++) {
        const calls = historyOf(Random.fromSeed(seed), 2 + (seed % 12), errorMs, 0.5);
        const expected = searchRegister(calls, 0).kind === 'linearizable';
        expect(
          [hasDistinctWrites(calls, 0), canOrderValues(calls, 0)],
          `seed ${seed}`,
        ).to.deep.equal([true, expected]);
        linearizable += Number(expected);
      }
      expect(linearizable).to.be.within(400, 1800);
    });
  }

  it('handles hundreds of concurrent requests', () => {
    const verdicts = [0, 0.1].map((share) =>
      canOrderValues(historyOf(Random.fromSeed(1), 2000, 300, share), 0),
    );
    expect(verdicts).to.deep.equal([true, false]);
  });

  it('leaves cas, a repeated value, and a write of the initial value to the search', () => {
    const write = { from: undefined, to: 1, invoked: 0, returned: 1 };
    for (const other of [{ from: 1, to: 2 }, { to: undefined, unless: 1 }, { to: 1 }, { to: 0 }])
      expect(hasDistinctWrites([write, { ...write, ...other }], 0)).to.equal(false);
  });
});
