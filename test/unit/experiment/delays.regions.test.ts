/** Delays by region, in the experiment itself and in tables as people save them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { expectIssues, expectRefused, type Issue } from '../../support/experiments/config.ts';
import type { Fact } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { didYouMean } from '../../support/texts.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

const REGIONS = { eu: [1, 40, 110.5], us: [45, 1, 75], asia: [110, 1075, 0] };

function load(delayMs: string, file = 'x.yaml', more = ''): ExperimentConfig {
  const text = `experiment: gossip\nnodes: {count: 3}\ngossip: {messages: {count: 1}}\n${more}`;
  return loadConfig({ file, text: `${text}network:\n  delayMs: ${delayMs}\n` });
}

describe('delays by region', () => {
  const folder = temporaryFolders();

  function loadTable(table: string | Buffer, delayMs = '{regions: data.csv}'): ExperimentConfig {
    const file = join(folder(), 'x.yaml');
    writeFileSync(join(file, '..', 'data.csv'), table);
    return load(delayMs, file);
  }

  const ENGLISH = 'from,eu,us,asia\neu,1,40,110.5\nus,45,1,75\nasia,110,1075,0\n';
  const GERMAN = 'von;eu;us;asia\r\neu;1;40;110,5\r\nus;45;1;75\r\nasia;110;1.075,0;0\r\n';
  const TABLES: readonly (readonly [name: string, table: string | Buffer])[] = [
    ['plain', ENGLISH],
    [
      'in quotes',
      '"","eu","us","asia"\n"eu","1","40","110.5"\n"us","45","1","75"\n"asia","110","1,075","0"',
    ],
    ['German, with a mark at the beginning', `\ufeff${GERMAN}`],
    [
      'in UTF-16 with tabs, from Windows',
      Buffer.from(`\ufeff${ENGLISH.replaceAll(',', '\t')}`, 'utf16le'),
    ],
    [
      'with a heading, empty lines and columns',
      `Latencies;;;;;\n;;;;;\n${GERMAN.replaceAll(/^/gm, ';')};;;;;\n`,
    ],
    [
      'with lines that end in two ways, and titles in capitals',
      ENGLISH.replace('eu,us,asia\n', 'eu,us,asia\r\n').replace('\nus', '\nUS'),
    ],
    ['with rows in another order', 'from,eu,us,asia\nasia,110,1075,0\nus,45,1,75\neu,1,40,110.5\n'],
  ];
  for (const [name, table] of TABLES) {
    it(`come from a table: ${name}`, () => {
      const { delayMs } = loadTable(table).network;
      expect(delayMs).to.deep.equal({ regions: REGIONS, jitter: 0 });
      expect(loadTable(table, '{regions: {file: data.csv}}').network.delayMs).to.deep.equal(
        delayMs,
      );
    });
  }

  it('keep the first site of a symmetric table without titles, and say how it was read', () => {
    const { network, fromFiles } = loadTable('0,40.5,90.2\n40.5,0,70.1\n90.2,70.1,0\n');
    const regions = { r1: [0, 40.5, 90.2], r2: [40.5, 0, 70.1], r3: [90.2, 70.1, 0] };
    expect(network.delayMs).to.deep.include({ regions });
    expect(fromFiles?.notes.join()).to.include('3 regions').and.include('no region names');
  });

  const WRONG_TABLES: readonly (readonly [name: string, table: string, tells: readonly Fact[]])[] =
    [
      ['a missing delay', 'x,eu,us\neu,1,\nus,2,3\n', [2, 'eu', 'us']],
      ['a word for a delay', 'x,eu,us\neu,1,2\nus,fast,3\n', [3, 'fast', 'us', 'eu']],
      ['a row without a column', 'x,eu,us\neu,1,2\nmars,2,3\n', [3, 'mars', 'eu', 'us']],
      ['a column without a row', 'x,eu,us\neu,1,2\n', ['us']],
      ['a row twice', 'x,eu,us\neu,1,2\nus,2,3\nus,2,4\n', ['us']],
      ['a column twice', 'x,eu,eu\neu,1,2\n', ['eu']],
      ['no titles and no square', '1,2\n3,4\n5,6\n', [3, 2, 'square']],
      ['no titles and a gap', '1,2\n3,x\n', [2, 'x']],
      ['a column without a title', 'x,eu,\neu,1,2\n', [1]],
      ['nothing', '\n', []],
    ];
  for (const [name, table, tells] of WRONG_TABLES) {
    it(`do not come from a table with ${name}`, () => {
      expectIssues(() => loadTable(table), [['5: network.delayMs.regions = "data.csv"', ...tells]]);
    });
  }

  it('say which file is missing, and nothing else of the delays', () => {
    expectIssues(
      () => loadTable(ENGLISH, '{regions: date.csv, nodes: {n9: eu}}'),
      [['5: network.delayMs.regions = "date.csv"', didYouMean('data.csv')]],
    );
  });

  /** What is said stands on line 5, below `network.delayMs`. */
  const WRONG: readonly (readonly [delayMs: string, want: Issue])[] = [
    ['{regions: {eu: [1, 2], us: [3]}}', ['regions.us = [3]', 1, 2, 'eu', 'us']],
    ['{regions: {eu: [1, -2], us: [3, 4]}}', ['regions.eu[1] = -2', 0, 86_400_000]],
    ['{regions: {eu: 1}}', ['regions.eu = 1']],
    ['{regions: {}}', ['regions = {}']],
    ['{regions: {2: [1]}}', ['regions.2 = [1]', 'r2']],
    ['{regions: {eu: [1]}, nodes: {n1: mars}}', ['nodes.n1 = "mars"', 'eu']],
    ['{regions: {eu: [1]}, nodes: {n9: eu}}', ['nodes.n9 = "eu"', 'n1', 'n3']],
  ];
  for (const [delayMs, [place, ...facts]] of WRONG) {
    it(`are not ${delayMs}`, () => {
      expectIssues(() => load(delayMs), [[`5: network.delayMs.${place}`, ...facts]]);
    });
  }

  it('leave room in the rounds of a synchronous model for the longest of them', () => {
    const text = `experiment: agreement
agreement: {model: sync-crash, f: 1}
nodes: {inputs: [1, 2, 3]}
network: {delayMs: {regions: {eu: [1, 40], us: [110, 1]}, jitter: 0.1}, roundMs: 363}
`;
    const sets = ['network.roundMs=362'];
    expect(() => loadConfig({ file: 'x.yaml', text })).to.not.throw();
    expectRefused(text, [['--set network.roundMs=362: network.roundMs = 362', 363]], { sets });
  });
});
