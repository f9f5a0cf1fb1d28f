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

  it('has a tutorial', () => expect(TUTORIAL).to.have.length.above(1));

  // The tutorial's pages continue from each other, so they share a folder.
  for (const pages of [TUTORIAL, ...OTHERS.map((page) => [page])]) {
    let reader: Reader | undefined;
    for (const page of pages) {
      const lines = blocksOf(page).flatMap(({ language, line }) => (language === 'sh' ? line : []));
      for (const [i, line] of lines.entries())
        it(`has a working command and current output at ${page}:${line}`, async () => {
          reader ??= new Reader(folder());
          const part = [i === 0 ? 0 : line, lines[i + 1] ?? Infinity];
          const problems = await reader.follow(page, quickOrLong(false, true), part);
          expect(problems.join('\n')).to.equal('');
        });
    }
  }
});
