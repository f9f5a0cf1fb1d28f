/** What tables, CSV files, and figures say about values that some runs or some moments lack. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { main } from '../../../pkg/cli/main.ts';
import { cellsIn } from '../../../pkg/config/tables/rows.ts';
import { expectMentions } from '../../support/facts.ts';
import { captured } from '../../support/processes/capture.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const murmuration = (...args: string[]) => captured(() => main('murmuration', args));

const churning = (more: object) => ({
  experiment: 'gossip',
  nodes: { count: 5 },
  faults: { random: { churn: { stayMs: 60_000, awayMs: 8000 }, forMs: 10_000 } },
  sweep: { repeat: 6, 'faults.random.churn.stayMs': [20_000, 60_000] },
  ...more,
});

const protocolOf = (more: object) => ({
  experiment: 'protocol',
  nodes: { count: 2 },
  protocol: { file: './code.mjs', forMs: 10, ...more },
});

const pauses = (forMs: number) => ({
  experiment: 'gossip',
  nodes: { count: 5 },
  membership: { hideDeaths: true },
  faults: {
    schedule: [
      { fault: 'crash', nodes: ['n1'], atMs: 1000 },
      { fault: 'pause', nodes: ['n2'], atMs: 2000, forMs },
    ],
  },
  sweep: { repeat: 3, 'nodes.count': [5, 6] },
});

const onRing = (swept: object) => ({
  experiment: 'agreement',
  nodes: { count: 8 },
  agreement: { model: 'sync-graph', f: 0, topology: 'ring' },
  sweep: { repeat: 2, ...swept },
});

describe('missing values', () => {
  const temporary = temporaryFolders();

  async function runWith(experiment: object, code = '') {
    const folder = temporary();
    const [file, out] = [join(folder, 'experiment.yaml'), join(folder, 'out')];
    writeFileSync(file, JSON.stringify({ engine: 'sim', seed: 1, ...experiment }));
    writeFileSync(join(folder, 'code.mjs'), code);
    const printed = await murmuration('run', file, '--out', out);
    rmSync(join(folder, 'code.mjs'));
    const rowsOf = (name: string): Record<string, string>[] => {
      const lines = readFileSync(join(out, name), 'utf8').trim().split('\r\n');
      const [head, ...rows] = lines.map((line) => cellsIn(line, 'comma'));
      return rows.map((row) => Object.fromEntries(head!.map((key, i) => [key, row[i]!])));
    };
    const svgOf = async (...args: string[]): Promise<string> => {
      const svg = join(temporary(), 'figure.svg');
      const { err } = await murmuration('report', out, '--to', 'svg', '--out', svg, ...args);
      expect(err).to.equal('');
      return readFileSync(svg, 'utf8');
    };
    const textOf = async (...args: string[]): Promise<string> =>
      (await svgOf(...args)).replaceAll(/(?:<[^>]*>|\s)+/g, ' ');
    return { folder: out, table: printed.out, rowsOf, svgOf, textOf };
  }

  it("leave a run without an outage out of a detector's statistics", async () => {
    const { table, rowsOf, textOf } = await runWith(churning({ membership: { hideDeaths: true } }));
    const runs = rowsOf('runs.csv');
    expect(table).to.include('applies to');
    for (const metric of ['detectionMs', 'firstSuspicionMs']) {
      const applied = runs.filter((run) => !run['notApplicable']!.includes(metric));
      expect(applied.length).to.be.within(3, 11);
      for (const cell of rowsOf('sweep.csv')) {
        const values = applied.flatMap((run) =>
          run['cell'] === cell['cell'] ? +run[metric]! : [],
        );
        expect([cell[`${metric}.count`], cell[`${metric}.missing`]]).to.deep.equal([
          `${values.length}`,
          '0',
        ]);
        const mean = values.reduce((sum, value) => sum + value) / values.length;
        expect(Number(cell[`${metric}.mean`])).to.be.closeTo(mean, 1e-6);
      }
      for (const y of [metric, `${metric}/nodes.count`])
        expect(await textOf('--y', y))
          .to.include(`applies to ${applied.length} of 12 runs`)
          .and.not.match(/failed|no mean/);
    }
  });

  it('leave a combination without a mean if an outage was missed', async () => {
    const { rowsOf, textOf } = await runWith({
      experiment: 'gossip',
      nodes: { count: 5 },
      membership: { hideDeaths: true },
      faults: { schedule: [{ fault: 'crash', nodes: ['n1'], atMs: 1000 }] },
      sweep: { repeat: 2, forMs: [1020, 10_000] },
    });
    const [short, long] = rowsOf('sweep.csv');
    for (const metric of ['detectionMs', 'firstSuspicionMs']) {
      expect(short).to.include({ [`${metric}.missing`]: '2', [`${metric}.mean`]: '' });
      expect(long).to.include({ [`${metric}.count`]: '2' });
    }
    expect(await textOf('--y', 'detectionMs'))
      .to.include('no mean')
      .and.not.include('applies');
  });

  it('are counted in the table and the figure if they are outages that nobody suspected', async () => {
    const brief = await runWith(pauses(5));
    expect(brief.rowsOf('sweep.csv')[0]).to.include({
      'unsuspectedOutages.mean': '1',
      'firstSuspicionMs.count': '3',
    });
    expect(brief.table).to.include('Unsuspected');
    expectMentions(await brief.textOf('--y', 'firstSuspicionMs'), '3 unsuspected outages');
    const long = await runWith(pauses(8000));
    expect(long.table).to.not.include('Unsuspected');
    expect(await long.textOf('--y', 'firstSuspicionMs')).to.not.include('unsuspected');
  });

  it("don't break up a curve whose graphs share a label, which only graphs of different sizes can", async () => {
    const graphs = [
      [4, 'line'],
      [6, 'line'],
      [4, 'ring'],
      [6, 'star'],
    ];
    const { textOf, folder } = await runWith({
      experiment: 'gossip',
      nodes: { count: 4 },
      gossip: { mode: 'push-pull', topology: 'line' },
      sweep: { repeat: 2, 'nodes.count, gossip.topology': graphs },
    });
    const axes = ['--y', 'rounds', '--x', 'count', '--curves', 'topology'];
    const text = await textOf(...axes, '--label', 'ring=mine', '--label', 'star=mine');
    expect(text.match(/mine/g)?.length).to.equal(text.match(/\bline\b/g)?.length);
    const { err } = await murmuration('report', folder, '--to', 'svg', '--label', 'ring=line');
    expectMentions(err, 'same label');
  });

  it('give way to the final spread in a sweep of fixed length', async () => {
    const fixed = await runWith(onRing({ 'agreement.stop.after': [3, 6] }));
    const spread = Number(fixed.rowsOf('sweep.csv')[0]!['finalSpread.mean']);
    expectMentions(fixed.table, 'Final spread', spread);
    expect(await fixed.textOf('--figure', '1')).to.include('Final spread');
    expect((await runWith(onRing({ 'nodes.count': [4, 5] }))).table).to.not.include('Final spread');
  });

  it('leave a combination without a mean if a short outage went unsuspected', async () => {
    const { rowsOf } = await runWith({
      experiment: 'gossip',
      nodes: { count: 8 },
      membership: { probeMs: 1000, timeoutMs: 500 },
      forMs: 5000,
      faults: { schedule: [{ fault: 'pause', nodes: ['n1'], atMs: 2000, forMs: 1400 }] },
      sweep: { repeat: 10 },
    });
    const [cell] = rowsOf('sweep.csv');
    const suspected = rowsOf('runs.csv').filter((run) => run['firstSuspicionMs'] !== '').length;
    expect(suspected).to.be.within(1, 9);
    expect(cell).to.include({
      'firstSuspicionMs.missing': `${10 - suspected}`,
      'firstSuspicionMs.mean': '',
    });
  });

  it("get no arrow if a fault never started, so that the metric didn't apply", async () => {
    const { textOf } = await runWith({
      experiment: 'gossip',
      nodes: { count: 5 },
      forMs: 8000,
      membership: {},
      faults: { schedule: [{ fault: 'crash', nodes: ['n1'], atMs: 1000 }] },
      sweep: { repeat: 2, 'faults.schedule[0].atMs': [1000, 9000] },
    });
    expect(await textOf('--y', 'detectionMs'))
      .to.include('applies to 2 of 4')
      .and.not.include('no mean');
  });

  it('leave a run without a broadcast out of the time until a value is stable', async () => {
    const { rowsOf } = await runWith({
      experiment: 'broadcast',
      nodes: { count: 3 },
      broadcast: { rate: 2, loadMs: 1000, recoveryMs: 1000 },
      sweep: { repeat: 20, 'network.delayMs': [1] },
    });
    const { length } = rowsOf('runs.csv').filter(({ broadcasts }) => broadcasts !== '0');
    expect(length).to.be.within(1, 19);
    expect(rowsOf('sweep.csv')[0]).to.include({
      'stableMs.count': `${length}`,
      'stableMs.missing': '0',
    });
  });

  it("don't make a legend blame passing runs, and a protocol's measure is plotted without its code", async () => {
    const { textOf } = await runWith(
      { ...protocolOf({}), sweep: { repeat: 2, 'nodes.count': [3, 4] } },
      'export default { start() {}, measures: { size: ({ nodes }) => nodes.length < 4 ? nodes.length : null } };',
    );
    expect(await textOf('--figure', '1'))
      .to.include('Size by n')
      .and.include('no mean')
      .and.not.include('failed');
  });

  it("are mentioned if one run's gap removes a step from a curve, but not if every run has it", async () => {
    const { textOf } = await runWith(
      { ...protocolOf({}), sweep: { repeat: 8, 'nodes.count': [2] } },
      `export default {
        state: (node) => ({ coin: node.random() < 0.5 }),
        start() {},
        measures: { some: ({ nodes }) => [1, nodes[0].state.coin ? 2 : null, 3], all: () => [1, null, 3] },
      };`,
    );
    expectMentions(await textOf('--y', 'some'), 'no mean at 1 step');
    expect(await textOf('--y', 'all')).not.to.include('no mean');
  });

  it("don't crowd out the numbers of a watched field that keeps alternating with them", async () => {
    const { svgOf } = await runWith(
      protocolOf({ forMs: 20_000, watch: ['value'] }),
      `export default {
        state: () => ({ value: null }),
        start: (node) => node.after(10, 'flip'),
        timer(node) {
          node.state.value = node.state.value === null ? node.random() : null;
          node.after(10, 'flip');
        },
      };`,
    );
    expect((await svgOf('--figure', '1')).match(/M[\d.]+ /g)).to.have.length.above(1500);
  });
});
