/** A few drawn experiments of every kind. Many more, as a user would run them: `npm run random`. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { drawExperiment, KINDS, kindsOn } from '../../random/draw.ts';
import { runDrawn } from '../../random/run-drawn.ts';
import { expectSameAgain, keptRun } from '../../support/experiments/kept-runs.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('drawn experiments', () => {
  const folder = temporaryFolders();

  for (const kind of KINDS) {
    it(`${kind}: no wrong verdict, and the same again from the run folder`, async () => {
      const config = configOf(drawExperiment(kind, 1, 'sim'), { folder: '.' });
      const run = await keptRun(config, 1, join(folder(), 'run'));
      expect(run.result.verdict, JSON.stringify(run.result.checks)).to.not.equal('fail');
      await expectSameAgain(run);
    });
  }

  for (const engine of ['sim', 'tcp'] as const) {
    it(`are valid for the engine ${engine}, whatever the seed`, () => {
      for (const kind of kindsOn(engine)) {
        for (let seed = 1; seed <= 20; seed++) {
          expect(() => drawExperiment(kind, seed, engine), `${kind} ${seed}`).not.to.throw();
        }
      }
    });
  }

  it('over TCP: no wrong verdict, and no process is left', async () => {
    const { faults } = await runDrawn(drawExperiment('agreement', 1, 'tcp'), 'tcp');
    expect(faults).to.deep.equal([]);
  });
});
