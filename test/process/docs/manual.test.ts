/** Runs the commands in the manual, and checks that their output matches what each page shows. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { DOCUMENTS, blocksOf } from '../../support/documents.ts';
import { quickOrLong } from '../../support/effort.ts';
import { Reader } from '../../support/manual/reader.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const TUTORIAL = DOCUMENTS.filter((page) => page.startsWith('docs/tutorial/')).toSorted();
const OTHERS = DOCUMENTS.filter(
  (page) => !TUTORIAL.includes(page) && blocksOf(page).some(({ language }) => language === 'sh'),
);

describe('the manual', () => {
  const folder = temporaryFolders();

  it('has a tutorial that works from start to finish', async () => {
    expect(TUTORIAL).to.have.length(2);
    const reader = new Reader(folder());
    for (const page of TUTORIAL) expect((await reader.follow(page, true)).join('\n')).to.equal('');
  });

  for (const page of OTHERS) {
    it(`has working commands and current output in ${page}`, async () => {
      const problems = await new Reader(folder()).follow(page, quickOrLong(false, true));
      expect(problems.join('\n')).to.equal('');
    });
  }
});
