/** A small sample of the metamorphic tests in `test/sim/verdicts/metamorphic.test.ts`. */
import { describe, it } from 'mocha';
import { SAMPLE } from '../../support/metamorphic/cases.ts';
import { expectSameVerdicts } from '../../support/metamorphic/compare.ts';
import { nameOf } from '../../support/metamorphic/subject.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('metamorphic tests on a sample of experiments @slow', () => {
  const newFolder = temporaryFolders();

  for (const known of SAMPLE) {
    it(`keep the verdict "${known.verdict}" for ${nameOf(known)} after irrelevant changes`, () =>
      expectSameVerdicts(known, 3, newFolder));
  }
});
