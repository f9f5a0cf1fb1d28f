/** Tests the checker for the manual's examples by giving it pages with and without deliberate mistakes. */
import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Reader } from '../../support/manual/reader.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const block = (language: string, ...lines: string[]): string =>
  ['```' + language, ...lines, '```', ''].join('\n');

const PRINT = block('sh', 'echo one 1; echo two 2; echo three 3');
const SAVE = block('js', '// a.mjs', 'console.log(1);');

describe("the checker for the manual's examples", () => {
  const folder = temporaryFolders();

  for (const [name, problems, ...blocks] of [
    [
      'omitted output lines that are marked with [...]',
      0,
      PRINT,
      block('text', 'one 1', '[...]', 'three 3'),
    ],
    ["omitted output lines that aren't marked", 1, PRINT, block('text', 'one 1', 'three 3')],
    ['output lines in the wrong order', 1, PRINT, block('text', 'three 3', '[...]', 'one 1')],
    ['a partially quoted output line', 1, PRINT, block('text', 'one')],
    ['a wrong number in the quoted output', 1, PRINT, block('text', 'two 5')],
    [
      'a different number in output that\'s marked "numbers vary"',
      0,
      PRINT,
      '<!-- test: numbers vary -->',
      block('text', 'two 5'),
    ],
    ['an unexpected exit code', 1, block('sh', 'false', 'true')],
    [
      'a command that exits with 0 when its quoted output shows a failure',
      1,
      block('sh', 'echo FAIL x'),
      block('text', 'FAIL x'),
    ],
    [
      'an excerpt that no longer matches its example file',
      1,
      block('yaml', '# config.yaml', 'name: other'),
    ],
    ["a diff that doesn't apply to the file", 1, SAVE, block('diff', '-console.log(2);')],
    [
      'output that depends on applying a diff shown earlier on the page',
      0,
      SAVE,
      block('diff', '-console.log(1);', '+console.log(2);'),
      block('sh', 'node a.mjs'),
      block('text', '2'),
    ],
  ] as const) {
    it(`${problems === 0 ? 'accepts' : 'reports'} ${name}`, async () => {
      const page = join(folder(), 'page.md');
      writeFileSync(page, blocks.join('\n'));
      expect(await new Reader(folder()).follow(relative(REPO_ROOT, page), true)).to.have.length(
        problems,
      );
    });
  }

  it('names the line of a command that never ends', async () => {
    const page = join(folder(), 'page.md');
    writeFileSync(page, block('sh', 'exec node -e "setInterval(() => {}, 1000)"'));
    const reader = new Reader(folder(), { limitMs: 100 });
    const problems = await reader.follow(relative(REPO_ROOT, page), true);
    expect(problems.join('\n')).to.include('page.md:').and.to.include('Still running');
  });
});
