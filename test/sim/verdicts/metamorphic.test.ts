/** Irrelevant changes to the source code, the experiment, or the faults must not change a known verdict. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { everyNth, quickOrLong } from '../../support/effort.ts';
import { CASES, SOURCE_CASES } from '../../support/metamorphic/cases.ts';
import { expectSameVerdicts } from '../../support/metamorphic/compare.ts';
import { nameOf, type Case } from '../../support/metamorphic/subject.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** Returns the number of variants to test for a case. Cases that were designed to be sensitive to changes get more. */
function variantsOf(known: Case): number {
  const isSensitive = SOURCE_CASES.includes(known) || known.bystander !== undefined;
  return isSensitive ? quickOrLong(2, 35) : quickOrLong(1, 8);
}

describe('verdicts after irrelevant changes', () => {
  const newFolder = temporaryFolders();

  it('are tested on many variants of uniquely named cases', () => {
    const cases = Object.values(CASES).flat();
    expect(new Set(cases.map(nameOf)).size).to.equal(cases.length);
    expect(cases.reduce((sum, known) => sum + variantsOf(known), 0)).to.be.above(
      quickOrLong(150, 2000),
    );
  });

  for (const [group, cases] of Object.entries(CASES)) {
    describe(group, () => {
      for (const [row, known] of cases.entries()) {
        everyNth(variantsOf(known) > 1 ? 1 : 3, row)(
          `remain "${known.verdict}" for ${nameOf(known)}`,
          () => expectSameVerdicts(known, variantsOf(known), newFolder),
        );
      }
    });
  }
});
