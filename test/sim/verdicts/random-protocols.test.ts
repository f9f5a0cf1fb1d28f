/**
 * Runs random protocol experiments and compares the results with those of an independent checker. To run thousands, use
 * `npm run random -- --kind protocol`.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { drawProtocolExperiment } from '../../random/protocols/draw.ts';
import { tryMany, tryRun } from '../../random/protocols/try.ts';
import { quickOrLong } from '../../support/effort.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('random protocol experiments', () => {
  const folder = temporaryFolders();

  it('report verdicts and explanations that match an independent checker, in passing and failing runs', async () => {
    const verdicts = new Set<string>();
    for (let seed = 7; seed <= quickOrLong(20, 600); seed++) {
      const { verdict, found } = await tryRun(drawProtocolExperiment(seed), folder());
      expect(found, `seed ${seed}`).to.deep.equal([]);
      verdicts.add(verdict);
    }
    expect([...verdicts]).to.include.members(['pass', 'fail']);
  });

  for (let seed = 1; seed <= quickOrLong(1, 30); seed++) {
    it(`give the same results when run individually, in simulation testing, in shards, or in a sweep (seed ${seed})`, async () => {
      expect((await tryMany(drawProtocolExperiment(seed), folder())).found).to.deep.equal([]);
    });
  }
});
