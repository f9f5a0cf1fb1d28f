/** A state's types must survive the trip from a node's process to the master. */
import { describe, it } from 'mocha';
import { quickOrLong } from '../../support/effort.ts';
import { SEEDS_FOR_ALL_SHAPES } from '../../support/states/generate.ts';
import {
  compareVerdicts,
  expectLiveVerdicts,
  seedsUpTo,
  singleRun,
} from '../../support/states/verdicts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('predicates on generated states over TCP', () => {
  const folder = temporaryFolders();

  it('get the same verdict as on the live object', async () => {
    const seeds = seedsUpTo(quickOrLong(5, 12 * SEEDS_FOR_ALL_SHAPES));
    expectLiveVerdicts(await compareVerdicts(singleRun('tcp'), seeds, folder));
  });
});
