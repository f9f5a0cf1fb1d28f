/** Tests regional delays, both inline in the experiment file and in CSV files of various formats. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import {
  expectIssues,
  expectConfigRejected,
  type Issue,
} from '../../support/experiments/config.ts';
import type { Mention } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { didYouMean } from '../../support/texts.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

const REGIONS = { eu: [1, 40, 110.5], us: [45, 1, 75], asia: [110, 1075, 0] };

function load(delayMs: string, file = 'x.yaml', more = ''): ExperimentConfig {
  const text = `experiment: gossip\nnodes: {count: 3}\ngossip: {messages: {count: 1}}\n${more}`;
  return loadConfig({ file, text: `${text}network:\n  delayMs: ${delayMs}\n` });
}

describe('regional delays', () => {
  const folder = temporaryFolders();

  function loadTable(table: string | Buffer, delayMs = '{regions: data.csv}'): ExperimentConfig {
    const file = join(folder(), 'x.yaml');
    writeFileSync(join(file, '..', 'data.csv'), table);
    return load(delayMs, file);
  }

  const ENGLISH = 'from,eu,us,asia\neu,1,40,110.5\nus,45,1,75\nasia,110,1075,0\n';
  const GERMAN = 'von;eu;us;asia\r\neu;1;40;110,5\r\nus;45;1;75\r\nasia;110;1.075,0;0\r\n';
  const TABLES: readonly (readonly [name: string, table: string | Buffer])[] = [
    ['plain comma-separated cells', ENGLISH],
    [
      'quoted cells',
      '"","eu","us","asia"\n"eu","1","40","110.5"\n"us","45","1","75"\n"asia","110","1,075","0"',
    ],
    ['German number formatting and a byte order mark', `\ufeff${GERMAN}`],
    [
      'tabs and UTF-16 encoding, as saved on Windows',
      Buffer.from(`\ufeff${ENGLISH.replaceAll(',', '\t')}`, 'utf16le'),
    ],
    [
      'a caption, empty rows, and empty columns',
      `Latencies;;;;;\n;;;;;\n${GERMAN.replaceAll(/^/gm, ';')};;;;;\n`,
    ],
    [
      'mixed line endings and mixed-case region names',
      ENGLISH.replace('eu,us,asia\n', 'eu,us,asia\r\n').replace('\nus', '\nUS'),
    ],
    [
      'rows in a different order from the columns',
      'from,eu,us,asia\nasia,110,1075,0\nus,45,1,75\neu,1,40,110.5\n',
    ],
  ];
  for (const [name, table] of TABLES) {
    it(`load from a CSV file with ${name}`, () => {
      const { delayMs } = loadTable(table).network;
      expect(delayMs).to.deep.equal({ regions: REGIONS, jitter: 0 });
      expect(loadTable(table, '{regions: {file: data.csv}}').network.delayMs).to.deep.equal(
        delayMs,
      );
    });
  }

  it('load from an unlabeled symmetric matrix without losing the first row, with a note on how it was read', () => {
    const { network, fromFiles } = loadTable('0,40.5,90.2\n40.5,0,70.1\n90.2,70.1,0\n');
    const regions = { r1: [0, 40.5, 90.2], r2: [40.5, 0, 70.1], r3: [90.2, 70.1, 0] };
    expect(network.delayMs).to.deep.include({ regions });
    expect(fromFiles?.notes.join()).to.include('3 regions').and.include('no region names');
  });

  const WRONG_TABLES: readonly (readonly [
    name: string,
    table: string,
    tells: readonly Mention[],
  ])[] = [
    ['a nonnumeric delay', 'x,eu,us\neu,1,2\nus,fast,3\n', [3, 'fast', 'us', 'eu']],
    ['a row with no matching column', 'x,eu,us\neu,1,2\nmars,2,3\n', [3, 'mars', 'eu', 'us']],
    ['a column with no matching row', 'x,eu,us\neu,1,2\n', ['us']],
    ['a duplicate row', 'x,eu,us\neu,1,2\nus,2,3\nus,2,4\n', ['us']],
    ['a duplicate column', 'x,eu,eu\neu,1,2\n', ['eu']],
    ["an unlabeled matrix that isn't square", '1,2\n3,4\n5,6\n', [3, 2, 'square']],
    ['an unlabeled matrix with a nonnumeric entry', '1,2\n3,x\n', [2, 'x']],
    ['an unnamed column', 'x,eu,\neu,1,2\n', [1]],
    ['no data', '\n', []],
  ];
  for (const [name, table, tells] of WRONG_TABLES) {
    it(`are rejected when the CSV file has ${name}`, () => {
      expectIssues(() => loadTable(table), [['5: network.delayMs.regions = "data.csv"', ...tells]]);
    });
  }

  it('are rejected with a single error when the CSV file is missing', () => {
    expectIssues(
      () => loadTable(ENGLISH, '{regions: date.csv, nodes: {n9: eu}}'),
      [['5: network.delayMs.regions = "date.csv"', didYouMean('data.csv')]],
    );
  });

  /** Each error is reported on line 5, and its path is relative to `network.delayMs`. */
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
    it(`are rejected when set to ${delayMs}`, () => {
      expectIssues(() => load(delayMs), [[`5: network.delayMs.${place}`, ...facts]]);
    });
  }

  it('require synchronous rounds of at least three times the longest delay, including jitter', () => {
    const text = `experiment: agreement
agreement: {model: sync-crash, f: 1}
nodes: {inputs: [1, 2, 3]}
network: {delayMs: {regions: {eu: [1, 40], us: [110, 1]}, jitter: 0.1}, roundMs: 363}
`;
    const sets = ['network.roundMs=362'];
    expect(() => loadConfig({ file: 'x.yaml', text })).to.not.throw();
    expectConfigRejected(text, [['--set network.roundMs=362: network.roundMs = 362', 363]], {
      sets,
    });
  });
});
