/** The values in a node's state must keep their types when they're sent from the node's process to the master. */
import { describe, it } from 'mocha';
import { quickOrLong } from '../../support/effort.ts';
import { SEEDS_FOR_ALL_SHAPES } from '../../support/states/generate.ts';
import {
  compareVerdicts,
  expectCorrectVerdicts,
  seedsUpTo,
  singleRun,
} from '../../support/states/verdicts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('predicates on generated states over TCP', () => {
  const folder = temporaryFolders();

  it("give the same verdict for the master's copy of a state as for the original object", async () => {
    const seeds = seedsUpTo(quickOrLong(3, 12 * SEEDS_FOR_ALL_SHAPES));
    expectCorrectVerdicts(await compareVerdicts(singleRun('tcp'), seeds, folder));
  });
});
