/** Compares the manual's list of exported columns, and its pandas snippet, with a real export. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { blocksOf } from '../../support/documents.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { read } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const snippets = (language: string): string =>
  blocksOf('docs/guides/visualize.md')
    .filter((block) => block.language === language)
    .map(({ code }) => code)
    .join('');

describe('the exported CSV files', () => {
  const folder = temporaryFolders();

  it("contain only documented columns, including every column that the manual's pandas example uses", async () => {
    const run = join(folder(), 'run');
    const options = ['--engine', 'sim', '--seed', '7', '--set', 'trace.level=full'];
    await call('run', ['--config', 'config.yaml', ...options, '--out', run]);
    await call('report', [run, '--to', 'csv']);
    const columnsOf = (file: string): string[] =>
      (readFileSync(join(run, file), 'utf8').split('\r\n')[0] ?? '').split(',');

    const lines = read('docs/reference/results.md').split('\n');
    for (const file of ['messages.csv', 'rounds.csv', 'events.csv']) {
      const row = lines.find((line) => line.startsWith(`| \`${file}\``)) ?? '';
      for (const column of columnsOf(file)) expect(row, file).to.include(`\`${column}\``);
    }
    const used = [...snippets('python').matchAll(/\["(\w+)"\]|groupby\("(\w+)"\)/g)].flatMap(
      (match) => match.slice(1).filter((name) => name !== undefined),
    );
    expect(used).to.include.members(['value', 'sent_ms']);
    expect([...columnsOf('messages.csv'), ...columnsOf('rounds.csv')]).to.include.members(used);
  });
});
