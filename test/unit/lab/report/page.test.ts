import { expect } from 'chai';
import { describe, it } from 'mocha';
import { pageOf } from '../../../../pkg/lab/report/page.ts';
import { buildResult } from '../../../../pkg/lab/result.ts';
import type { Page } from '../../../../pkg/report/page.ts';
import { agreementConfig, gossipConfig, SMALL } from '../../../support/experiments/config.ts';
import { expectMentions, textMentions } from '../../../support/facts.ts';
import { Trace } from '../../../support/experiments/records.ts';
import { expectValidPage, figureOf } from '../../../support/pages/run-pages.ts';
import type { ExperimentConfig, Result } from '../../../../pkg/experiment/experiment.ts';
import { planRun } from '../../../../pkg/lab/planner.ts';

const agreement = (...sets: string[]): ExperimentConfig =>
  agreementConfig({ file: 'x.yaml', text: SMALL, overrides: { sets } });

const LIARS = [
  'agreement.model=sync-byzantine',
  'nodes={count: 4, inputs: [1, 2, 3, 4]}',
  'faults.liars={nodes: 1, strategy: split-brain}',
];

function shownOf(
  config: ExperimentConfig,
  { records }: Trace,
): { readonly page: Page; readonly result: Result } {
  const plan = planRun(config, 7);
  const ending = { cause: 'all is said', orderly: true, startupMs: 12, runMs: 99 };
  const result = buildResult({ plan, resolved: config, records, ending });
  const page = pageOf(result, plan.setup.plan, records);
  expectValidPage(page);
  return { page, result };
}

const end = (trace: Trace): Trace => trace.add('master', 'end', { orderly: true }, 20);

const decided = (values: Readonly<Record<string, number>>): Trace => {
  const trace = new Trace().round(0, { n1: 1, n2: 2, n3: 3 }).round(1, values);
  for (const [id, value] of Object.entries(values)) {
    trace.add(id, 'decide', { round: 1, value }, 9);
  }
  return end(trace);
};

const sentenceOf = (values: Readonly<Record<string, number>>, ...sets: string[]): string =>
  shownOf(agreement(...sets), decided(values)).page.summary;

describe('the summary sentence for an agreement run', () => {
  it('gives the agreed value and the spread of the decisions', () => {
    const near = { n1: 2.0001, n2: 2.00021, n3: 2 };
    expectMentions(sentenceOf(near), 3, 2, '0.00021');
    expectMentions(sentenceOf({ n1: 2, n2: 2 }), 2, 3);
  });

  it("doesn't claim agreement when the decisions are too far apart", () => {
    const apart = sentenceOf({ n1: 1, n2: 2.5, n3: 2 });
    expectMentions(apart, 3, 1.5);
    expect(textMentions(apart, 2), 'names a value').to.equal(false);
    expectMentions(sentenceOf({ n1: 2 }), 1, 3, 2);
  });

  it('points out when the agreed value is outside the input range', () => {
    const outside = sentenceOf({ n1: 9, n2: 9, n3: 9 });
    expectMentions(outside, 3, 9);
    const inside = sentenceOf({ n1: 2, n2: 2, n3: 2 });
    expect(outside, 'more than the value').to.not.equal(inside.replace(/\b2\b/, '9'));
  });

  it('excludes Byzantine nodes from the decision count', () => {
    expectMentions(sentenceOf({ n1: 2, n2: 2, n3: 2, n4: 77 }, ...LIARS), 3, 4, 2);
  });

  it('gives the last round and its spread when no node decides', () => {
    const trace = new Trace().round(0, { n1: 1, n2: 2, n3: 3 });
    expectMentions(shownOf(agreement(), trace).page.summary, 3, 0, 2);
  });
});

describe('pageOf', () => {
  it("generates the summary for an older result that doesn't have one", () => {
    const trace = decided({ n1: 2, n2: 2, n3: 2 });
    const { result } = shownOf(agreement(), trace);
    const { summary, ...old } = result;
    const { plan } = planRun(agreement(), 7).setup;
    expect(pageOf(old, plan, trace.records).summary).to.equal(summary);
  });

  it('shows the valid range, crashed nodes, and forged values', () => {
    const trace = new Trace().round(0, { n1: 1, n2: 2, n3: 3, n4: 4 });
    trace.add(
      'n1',
      'round',
      {
        round: 1,
        value: 2,
        heard: [
          ['n2', 2],
          ['n4', 1000],
        ],
      },
      5,
    );
    trace.add(
      'n2',
      'round',
      {
        round: 1,
        value: 2,
        heard: [
          ['n1', 1],
          ['n4', 1000],
        ],
      },
      5,
    );
    trace.add('master', 'gone', { id: 'n3', planned: true, cause: 'x' }, 6);
    const { page } = shownOf(agreement(...LIARS), trace);
    const { areas = [], series, marks = [] } = figureOf(page, 'lines');
    expect(areas[0]?.points).to.deep.equal([
      [0, 1, 3],
      [1, 1, 3],
    ]);
    expect(series.map(({ name, role }) => `${name} ${role}`)).to.deep.equal([
      'n1 correct',
      'n2 correct',
      'n3 crashed',
    ]);
    const lie = marks.find(({ role }) => role === 'faulty');
    expect(lie).to.include({ x: 0, y: 1000 });
    expectMentions(lie?.text ?? '', 'n4', 'n1', 'n2', 1000);
    expectMentions(page.about.join('\n'), 'n4', 'split-brain');
  });

  it('reconstructs messages from round records when the trace has no message records', () => {
    const trace = new Trace()
      .add('n1', 'round', { round: 0, value: 1, heard: [] }, 1)
      .add('n2', 'round', { round: 0, value: 2, heard: [] }, 2)
      .add(
        'n1',
        'round',
        {
          round: 1,
          value: 1.5,
          heard: [
            ['n1', 1],
            ['n2', 2],
          ],
        },
        9,
      );
    const { messages, events } = figureOf(shownOf(agreement(), trace).page, 'messages');
    expect(messages).to.deep.equal({
      from: [1],
      to: [0],
      sentMs: [2],
      receivedMs: [9],
      fate: ['received'],
      text: [0],
      matters: [true],
      texts: ['value round 0, value 2'],
      bodies: ['{"kind":"value","round":0,"value":2}'],
    });
    expect(events.map(({ node, label }) => `${node} ${label}`)).to.deep.equal([
      '0 0',
      '1 0',
      '0 1',
    ]);
  });

  it('distinguishes messages dropped by faults from messages lost to a crash', () => {
    const body = { kind: 'value', round: 0, value: 1 };
    const trace = new Trace()
      .add('n1', 'send', { to: 'n2', body }, 1)
      .add('n1', 'drop', { to: 'n3', body }, 1.5)
      .add('n1', 'send', { to: 'n3', body }, 2)
      .add('n2', 'send', { to: 'n1', body }, 3)
      .add('master', 'gone', { id: 'n3', planned: true, cause: 'x' }, 4)
      .add('n2', 'receive', { from: 'n1', body }, 5);
    const { messages, nodes, bands } = figureOf(shownOf(agreement(), trace).page, 'messages');
    expect(messages.fate).to.deep.equal(['received', 'dropped', 'lost', 'open']);
    expect(nodes.map(({ role }) => role)).to.deep.equal(['correct', 'correct', 'crashed']);
    expect(bands).to.have.length(1);
    expect(bands[0]).to.deep.include({ from: 4, until: 5, role: 'dead', nodes: [2] });
    expectMentions(bands[0]?.text ?? '', 'n3');
  });

  it("overlays each observer's suspicions and removals on the actual faults", () => {
    const config = gossipConfig({
      file: 'x.yaml',
      text: 'experiment: gossip\nnodes: {count: 3}\nmembership: {}\n',
    });
    const fault = { action: { kind: 'pause' }, nodes: ['n2'] };
    const member = { id: 'n2', incarnation: 0, info: {} };
    const trace = new Trace()
      .add('master', 'fault', { ...fault, turn: 'begin' }, 10)
      .add('n1', 'member', { ...member, state: 'suspect' }, 20)
      .add('n1', 'member', { ...member, state: 'dead' }, 30)
      .add('master', 'fault', { ...fault, turn: 'heal' }, 40)
      .add('n1', 'member', { ...member, state: 'alive' }, 50)
      .add('n3', 'member', { ...member, state: 'alive' }, 60);
    const { groups } = figureOf(shownOf(config, trace).page, 'spans');
    const text = groups[0]?.bands[0]?.text ?? '';
    expectMentions(text, 'n2');
    expect(groups).to.deep.equal([
      {
        name: 'n2',
        bands: [{ from: 10, until: 40, role: 'pause', text }],
        rows: [
          {
            name: 'n1',
            spans: [
              { fromMs: 20, untilMs: 30, state: 'suspect' },
              // The pause is shorter than the probe timeout, so declaring n2 dead counts as a false removal.
              { fromMs: 30, untilMs: 50, state: 'wrongly dead' },
            ],
          },
          { name: 'n3', spans: [] },
        ],
      },
    ]);
  });
});
