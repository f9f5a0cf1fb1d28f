import { expect } from 'chai';
import { describe, it } from 'mocha';
import { drawProtocolExperiment } from '../../random/protocols/draw.ts';
import { tryRun } from '../../random/protocols/try.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('a randomly generated protocol experiment @slow', () => {
  const folder = temporaryFolders();

  for (let seed = 1; seed <= 6; seed++) {
    it(`has a correct verdict and summary, and replays from its config.yaml (seed ${seed})`, async () => {
      expect((await tryRun(drawProtocolExperiment(seed), folder())).found).to.deep.equal([]);
    });
  }
});
