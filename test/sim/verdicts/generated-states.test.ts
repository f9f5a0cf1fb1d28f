/** Invariants, checks, and `sometimes` conditions must behave as if they had been given the node's live state. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { quickOrLong } from '../../support/effort.ts';
import { generateProtocol, SEEDS_FOR_ALL_SHAPES } from '../../support/states/generate.ts';
import {
  compareVerdicts,
  expectCorrectVerdicts,
  modelChecker,
  randomSearch,
  seedsUpTo,
  singleRun,
  storedRun,
} from '../../support/states/verdicts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('predicates on generated states', () => {
  const folder = temporaryFolders();

  for (const [name, engine, seedCount] of [
    ['run', singleRun('sim'), quickOrLong(2 * SEEDS_FOR_ALL_SHAPES, 40 * SEEDS_FOR_ALL_SHAPES)],
    ['search', randomSearch, quickOrLong(2, 12 * SEEDS_FOR_ALL_SHAPES)],
    ['explore', modelChecker, quickOrLong(2, 12 * SEEDS_FOR_ALL_SHAPES)],
    ['report --check', storedRun, quickOrLong(2, 12 * SEEDS_FOR_ALL_SHAPES)],
  ] as const) {
    it(`get the same verdict from "${name}" as when they're evaluated directly on the node's state`, async () => {
      const seeds = seedsUpTo(seedCount);
      expectCorrectVerdicts(await compareVerdicts(engine, seeds, folder));
    });
  }

  it("are also tested on a state that's large enough to be stored as patches", async () => {
    const [protocol, here] = [generateProtocol(4), folder()];
    expect(protocol.isLarge).to.equal(true);
    await storedRun(protocol, here);
    const trace = readFileSync(join(here, 'run/trace.jsonl'), 'utf8');
    for (const field of ['types', 'patch', 'typesPatch']) expect(trace).to.include(`"${field}":`);
  });
});
