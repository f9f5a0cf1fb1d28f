import { expect } from 'chai';
import { describe, it } from 'mocha';
import { drawProtocolExperiment } from '../../random/protocols/draw.ts';
import { tryRun } from '../../random/protocols/try.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('a drawn experiment with a protocol @slow', () => {
  const folder = temporaryFolders();

  for (let seed = 1; seed <= 6; seed++) {
    it(`has no wrong verdict or sentence, and is repeated by its config.yaml: seed ${seed}`, async () => {
      expect((await tryRun(drawProtocolExperiment(seed), folder())).found).to.deep.equal([]);
    });
  }
});
