import { expect } from 'chai';
import { describe, it } from 'mocha';
import { checkSetFull } from '../../../../../pkg/maelstrom/workbench/checkers/set-full.ts';
import { pageOfRun } from '../../../../../pkg/maelstrom/workbench/report/page.ts';
import { figureSvg } from '../../../../../pkg/report/draw/figure.ts';
import { roleStyleOf } from '../../../../../pkg/report/draw/styles.ts';
import { historyOf, sequence } from '../../../../support/maelstrom/histories.ts';
import { journalOf, message } from '../../../../support/maelstrom/journals.ts';

const history = historyOf([
  ...sequence([[0, 'broadcast', 17]]),
  { process: 'nemesis', type: 'info', f: 'start-partition', value: { n0: ['n1'] } },
  ...sequence([[1, 'read', null, []]]),
  { process: 'nemesis', type: 'info', f: 'stop-partition' },
]);

const journal = journalOf([
  message(0, 'c9', 'n0', { type: 'init', msg_id: 1 }),
  message(0, 'c10', 'n0', { type: 'broadcast', message: 17, msg_id: 1 }),
  message(1, 'n0', 'n1', { type: 'broadcast', message: 17 }, { lost: 3 }),
  message(2, 'n1', 'seq-kv', { type: 'read' }, 'under way'),
]);

describe('the HTML report for a Maelstrom run', () => {
  const workload = checkSetFull(history, { add: 'broadcast' });
  const run = {
    workload: 'broadcast',
    options: {},
    history,
    journal,
    results: { workload, stats: { 'valid?': true, count: 2, 'ok-count': 2 }, 'valid?': false },
    log: { startedAt: new Date(0), concurrency: 2, json: false },
  };
  const page = pageOfRun({
    run,
    problems: [{ sentence: '17 was lost:', evidence: ['n0 knew it'] }],
    nodes: 2,
    seed: 5,
  });

  it('shows the verdict and attaches the explanation to the failed check', () => {
    expect(page.verdict).to.equal('fail');
    const failed = page.checks.filter(({ verdict }) => verdict !== 'pass');
    expect(failed.map(({ name, detail }) => [name, detail])).to.deep.equal([
      ['broadcast', '17 was lost:\n  n0 knew it'],
    ]);
  });

  it('shows every message except "init" and marks the partitioned nodes', () => {
    const figure = page.figures.find(({ kind }) => kind === 'messages');
    expect(figure)
      .to.have.nested.property('messages.fate')
      .that.deep.equals(['received', 'dropped', 'open']);
    expect(figure)
      .to.have.nested.property('nodes')
      .that.deep.equals(['c10', 'n0', 'n1', 'seq-kv'].map((id) => ({ id, role: 'correct' })));
    expect(figure).to.have.nested.property('bands[0].nodes').that.deep.equals([1, 2]);
  });

  it('draws no two curves of a chart in the same style, or with a number in their labels', () => {
    const charts = page.figures.filter((figure) => figure.kind === 'lines').slice(1);
    for (const { series } of charts.flatMap((chart) => chart.panels ?? [{ name: '', ...chart }])) {
      const styles = series.map(({ role, variant }) => JSON.stringify(roleStyleOf(role, variant)));
      expect(new Set(styles).size).to.equal(series.length);
    }
    for (const chart of charts) expect(figureSvg(chart, 1200)).to.not.match(/ok +\d/);
  });

  it("shows the terminal's warnings about a valid run", () => {
    const { about } = pageOfRun({
      run: { ...run, results: { 'valid?': true } },
      problems: [{ sentence: 'n0 printed a line that is not JSON:', evidence: ['hello'] }],
      rateWarning: 'The run was slow.',
      nodes: 2,
      seed: 5,
    });
    expect(about.slice(2)).to.deep.equal([
      'Warning: n0 printed a line that is not JSON.',
      'Warning: The run was slow.',
    ]);
  });

  it('gives the stable latency and the messages per operation', () => {
    const results = {
      workload: { 'valid?': true, 'stable-latencies': { '0.5': 383, '1': 512 } },
      net: { 'valid?': true, servers: { 'msgs-per-op': 23.61 } },
      'valid?': true,
    };
    const { checks } = pageOfRun({ run: { ...run, results }, problems: [], nodes: 2, seed: 5 });
    const text = checks.map(({ detail }) => detail).join(' ');
    expect(text).to.include('383 ms').and.include('512 ms').and.include('23.6 messages');
  });
});
