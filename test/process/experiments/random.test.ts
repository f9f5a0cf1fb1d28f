/** Runs a few random experiments of each kind. `npm run random` runs many more, through the command line. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { drawExperiment, KINDS, kindsOn } from '../../random/draw.ts';
import { runDrawn } from '../../random/run-drawn.ts';
import { expectReproducible, simulateAndSave } from '../../support/experiments/kept-runs.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('randomly generated experiments', () => {
  const folder = temporaryFolders();

  for (const kind of KINDS) {
    it(`don't fail any checks, and are reproducible from the run folder (${kind})`, async () => {
      const config = configOf(drawExperiment(kind, 1, 'sim'), { folder: '.' });
      const run = await simulateAndSave(config, 1, join(folder(), 'run'));
      expect(run.result.verdict, JSON.stringify(run.result.checks)).to.not.equal('fail');
      await expectReproducible(run);
    });
  }

  for (const engine of ['sim', 'tcp'] as const) {
    it(`are valid for the ${engine} engine with each of 20 seeds`, () => {
      for (const kind of kindsOn(engine)) {
        for (let seed = 1; seed <= 20; seed++) {
          expect(() => drawExperiment(kind, seed, engine), `${kind} ${seed}`).not.to.throw();
        }
      }
    });
  }

  it('run over TCP without a wrong verdict or leftover processes', async () => {
    const { faults } = await runDrawn(drawExperiment('agreement', 1, 'tcp'), 'tcp');
    expect(faults).to.deep.equal([]);
  });
});
