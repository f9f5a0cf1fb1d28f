/** Tests how the run summary presents gossip measurements. */
import { stripVTControlCharacters } from 'node:util';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type {
  GossipMeasures,
  RumorMeasures,
  RumorTheory,
} from '../../../../../pkg/kinds/gossip/checks/measures.ts';
import { runSummary } from '../../../../../pkg/cli/view/summary.ts';
import type { GossipResult } from '../../../../../pkg/kinds/gossip/result-format.ts';
import { gossipConfig, SMALL_GOSSIP } from '../../../../support/experiments/config.ts';
import { expectMentions } from '../../../../support/facts.ts';
import { expectLines } from '../../../../support/experiments/run-events.ts';
import { VERDICT_LINES } from '../../../../support/texts.ts';

const RESULT: GossipResult = {
  version: 1,
  experiment: 'gossip',
  name: 'x',
  engine: 'sim',
  seed: 7,
  verdict: 'pass',
  cause: 'all is said',
  checks: [{ name: 'coverage', verdict: 'pass', detail: 'both came' }],
  nodes: [],
  rumors: [],
  measures: {},
  traffic: {
    sent: 14,
    received: 14,
    bytes: 700,
    lostToCrash: 0,
    lostToSevered: 0,
    droppedByFault: 0,
    duplicatedByFault: 0,
    late: 0,
    early: 0,
    duplicate: 0,
    byKind: {},
  },
  faults: [],
  timing: { startupMs: 210, runMs: 84 },
  config: gossipConfig({ file: 'x.yaml', text: SMALL_GOSSIP }),
};

/** Returns the measurement lines from a run summary. */
function lines(measures: GossipMeasures, columns?: number): string[] {
  const text = runSummary({ ...RESULT, measures }, 'runs/x', {
    colour: false,
    columns,
    details: true,
  });
  expect(stripVTControlCharacters(text)).to.equal(text);
  // The measurements come after the verdict and the checks.
  return (text.split('\n\n')[2] ?? '').split('\n');
}

const RUMORS: RumorMeasures = {
  rumors: 2,
  fanOut: 3,
  coverage: 0.98765,
  all: 0.5,
  payloadsPerDelivery: 1.03456,
  controlPerDelivery: 2.3456,
  lastHop: { mean: 2.512, max: 4 },
  lastDeliveryMs: { p50: 12.345, p99: 90, max: 100 },
  completeMs: { p50: 20, p99: 200, max: 1234.5 },
  theory: null,
};

/** Returns the line that shows the theoretical prediction for rumors. */
const beside = (theory: RumorTheory): string => lines({ rumors: { ...RUMORS, theory } })[1] ?? '';

describe('the gossip summary', () => {
  it('shows the verdict, the checks, and then the measurements', () => {
    const options = { colour: false, columns: undefined, details: true };
    const measures = { rumors: RUMORS };
    const [verdict = '', checks = '', figures = ''] = runSummary(
      { ...RESULT, measures },
      'runs/x',
      options,
    ).split('\n\n');
    expect(verdict).to.match(VERDICT_LINES.pass);
    expectMentions(checks, 'coverage', 'both came');
    expect(figures.split('\n')).to.deep.equal(lines(measures));
  });

  it('reports the coverage, cost, and latency of rumors', () => {
    expectLines(
      lines({ rumors: RUMORS }),
      [2, 3, 0.98765, 0.5],
      [1.03456, 2.3456],
      [12.345, 90, 100, 2.512, 4],
      [20, 200, 1234.5],
    );
  });

  it('omits missing measurements', () => {
    const nothing = {
      payloadsPerDelivery: null,
      controlPerDelivery: null,
      lastHop: null,
      lastDeliveryMs: null,
      completeMs: null,
    };
    expect(lines({ rumors: { ...RUMORS, ...nothing } })).to.have.length(1);
    const [, , latency = ''] = lines({ rumors: { ...RUMORS, lastHop: null } });
    expectMentions(latency, 12.345, 90, 100);
    expect(latency).to.not.match(/null|NaN|undefined/);
  });

  it('shows theoretical predictions alongside the measurements', () => {
    const reach = { kind: 'reach', coverage: 0.991, all: 1 } as const;
    expectMentions(beside(reach), 0.991, 1);
    const rounds = { kind: 'rounds', mean: 7.256, p99: 11, measuredMean: 7.5 } as const;
    expectMentions(beside(rounds), 7.256, 11, 7.5);
    const alone = beside({ ...rounds, measuredMean: null });
    expectMentions(alone, 7.256, 11);
    expect(alone).to.not.match(/null|NaN|undefined/);
  });

  it('reports detection times, false alarms, and the number of membership views', () => {
    const views = {
      ever: 3,
      overTime: [
        { atMs: 0, distinct: 1 },
        { atMs: 9, distinct: 2 },
      ],
    };
    const detectionMs = { n3: { p50: 1200, p99: 1500, max: 1500 } };
    const membership = { detectionMs, falseSuspicions: 1, falseRemovals: 0, views };
    expectLines(lines({ membership }), ['n3', 1200, 1500], [1, 0], [3, 2]);
  });

  it('reports the value, accuracy, and convergence rate of averaging', () => {
    const averaging = {
      mean: 3,
      settled: 3.25,
      bias: 0.25,
      distance: 0.0001234,
      range: 4,
      variance: [4, 1, 0.25],
    };
    expectLines(lines({ averaging }), [3, 3.25, 0.25], [0.0001234, 0.25]);
  });

  it('wraps at the width of the terminal', () => {
    const shown = lines({ rumors: RUMORS }, 40);
    expect(shown.length).to.be.above(4);
    for (const line of shown) expect(line.length).to.be.below(40);
  });
});
