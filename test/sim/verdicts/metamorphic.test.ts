/** Irrelevant changes to the source code, the experiment, or the faults must not change a known verdict. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { everyNth, quickOrLong } from '../../support/effort.ts';
import { CASES, SOURCE_CASES } from '../../support/metamorphic/cases.ts';
import { expectSameVerdicts } from '../../support/metamorphic/compare.ts';
import { nameOf, type Case } from '../../support/metamorphic/subject.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { SLOW_AVERAGING, WAIT_CASES, WAIT_STYLES } from '../../support/metamorphic/long-waits.ts';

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

const averaging = (file: string) => ({
  experiment: 'gossip',
  averaging: { protocol: { file, reliable: true } },
});

describe('verdicts that depend on a long wait', () => {
  const newFolder = temporaryFolders();

  function simulate(source: string, experiment: (file: string) => object, nodes: object) {
    const file = join(newFolder(), 'source.mjs');
    writeFileSync(file, source);
    return run({ ...experiment(file), nodes } as ExperimentInput, { engine: 'sim', seed: 1 });
  }

  for (const [name, { verdict, summary, handlers, experiment }] of Object.entries(WAIT_CASES))
    for (const [style, helpers] of Object.entries(WAIT_STYLES))
      it(`remain "${verdict}" for ${name}, with ${style} and with idle nodes`, async () => {
        const source = `${helpers} export default { state: () => ({}), ${handlers} };`;
        for (const count of [3, 60]) {
          const result = await simulate(source, experiment, { count });
          expect(result.verdict, `${count} nodes: ${result.summary}`).to.equal(verdict);
          expect([result.summary, ...result.checks.map(({ detail }) => detail)].join()).to.include(
            summary,
          );
        }
      });

  it('remain "pass" for averaging that waits 300 cycles, with idle nodes', async () => {
    for (const length of [3, 60]) {
      const inputs = Array.from({ length }, () => 5);
      expect((await simulate(SLOW_AVERAGING, averaging, { inputs })).verdict).to.equal('pass');
    }
  });
});
