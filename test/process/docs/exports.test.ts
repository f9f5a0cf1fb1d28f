/** Follows the page on exports as a reader does, and compares its tables with what is written. */
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { before, describe, it } from 'mocha';
import { command } from '../../support/processes/command.ts';
import { shellWords } from '../../support/documents.ts';
import { read, TOP } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const PAGE = read('docs/exports.md');

const blocks = (language: string): string =>
  [...PAGE.matchAll(/^```(\w+)\n([^]*?)^```$/gm)]
    .filter(([, found]) => found === language)
    .map(([, , code]) => code)
    .join('');

describe('the page on exports', () => {
  const folder = temporaryFolders();
  let here = '';
  before(() => {
    here = folder();
    copyFileSync(join(TOP, 'config.yaml'), join(here, 'config.yaml'));
  });

  const columnsOf = (file: string): string[] => {
    const [head = ''] = readFileSync(join(here, 'runs/exported', file), 'utf8').split('\r\n');
    return head.split(',');
  };

  for (const line of blocks('sh').trim().split('\n')) {
    it(`has a command that works: ${line}`, async () => {
      const [, script = '', ...args] = shellWords(line);
      const name = /^cmd\/(\w+)\.js$/.exec(script)?.[1] ?? '';
      const { code, stdout, stderr } = await command(name, args, undefined, here);
      expect(code, stdout + stderr).to.equal(0);
    });
  }

  it('lists the columns of the tables, and uses no others', () => {
    for (const file of ['messages.csv', 'rounds.csv', 'events.csv']) {
      const row = PAGE.split('\n').find((line) => line.startsWith(`| \`${file}\``)) ?? '';
      for (const column of columnsOf(file)) expect(row, file).to.include(`\`${column}\``);
    }
    const known = [...columnsOf('messages.csv'), ...columnsOf('rounds.csv')];
    const used = [
      ...blocks('python').matchAll(/\["(\w+)"\]|groupby\("(\w+)"\)/g),
      ...blocks('r').matchAll(/\$(\w+)|(\w+) ~|~ (\w+)/g),
    ].flatMap((match) => match.slice(1).filter((name) => name !== undefined));
    expect(used).to.include.members(['value', 'sent_ms']);
    expect(known).to.include.members(used);
  });
});
