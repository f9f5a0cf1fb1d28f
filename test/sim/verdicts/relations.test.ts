/**
 * Transforms a few small experiments of each kind in ways that must not affect the result. To run more, use `npm run
 * random`.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { testRelations } from '../../random/relations.ts';
import { drawSmallExperiment, SMALL_KINDS } from '../../random/small-experiments.ts';
import { quickOrLong } from '../../support/effort.ts';

describe('metamorphic relations', () => {
  for (const kind of SMALL_KINDS) {
    it(`hold for random ${kind} experiments`, async () => {
      const broken: string[] = [];
      const tested = new Set<string>();
      for (let seed = 1; seed <= quickOrLong(2, 50); seed++) {
        await testRelations(drawSmallExperiment(kind, seed), (relation, holds, seen) => {
          tested.add(relation);
          if (!holds) broken.push(`seed ${seed}: ${relation}: ${JSON.stringify(seen)}`);
        });
      }
      expect(broken).to.deep.equal([]);
      expect(tested.size).to.be.above(5);
    });
  }
});
