/** Runs the commands in the manual, and checks that their output matches what each page shows. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { DOCUMENTS, blocksOf } from '../../support/documents.ts';
import { quickOrLong } from '../../support/effort.ts';
import { hasNote, Reader } from '../../support/manual/reader.ts';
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
      const commands = blocksOf(page).filter(({ language }) => language === 'sh');
      for (const [i, block] of commands.entries())
        it(`has a working command and current output at ${page}:${block.line}`, async function () {
          reader ??= new Reader(folder());
          const part = [i === 0 ? 0 : block.line, commands[i + 1]?.line ?? Infinity];
          const problems = await reader.follow(page, quickOrLong(false, true), part);
          expect(problems.join('\n')).to.equal('');
          // The reader has only saved the files that later commands need.
          if (hasNote(block, 'skip') || quickOrLong(hasNote(block, 'long'), false)) this.skip();
        });
    }
  }
});
