/** Sweep figures must show failed and incomplete runs. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { fileOptionsOf } from '../../../../pkg/cli/options/figure-options.ts';
import { sweepPage } from '../../../../pkg/cli/sweep/page.ts';
import type { PlotChoice } from '../../../../pkg/cli/sweep/plot-choice.ts';
import { sweepPlots } from '../../../../pkg/cli/sweep/plots.ts';
import { expandSweep } from '../../../../pkg/lab/sweep/expand.ts';
import { parseSweepJson, reportSweep, sweepJson } from '../../../../pkg/lab/sweep/report.ts';
import type { SweepReport } from '../../../../pkg/lab/sweep/formats.ts';
import type { SweepRun } from '../../../../pkg/lab/sweep/runs-file.ts';
import { figureFile } from '../../../../pkg/report/draw/figure.ts';
import type { LinesFigure } from '../../../../pkg/report/page.ts';
import { configOf } from '../../../support/experiments/stored-runs.ts';
import { expectMentions } from '../../../support/facts.ts';

type Change = (repeat: number, cell: number) => Partial<SweepRun>;

const AGREEMENT = {
  experiment: 'agreement',
  nodes: { count: 7, inputs: { uniform: { min: 0, max: 1 } } },
  agreement: { f: 1, epsilon: 0.001 },
  sweep: { 'agreement.rule': ['mean', 'midpoint'], 'nodes.count': [7, 8, 9] },
};

const GOSSIP = {
  experiment: 'gossip',
  nodes: { count: 7 },
  gossip: { topology: 'line' },
  sweep: { 'gossip.mode': ['push', 'pull'], 'nodes.count': [7, 8, 9] },
};

/** Builds a sweep report with two curves, the second far below the first. `change` modifies the second curve's runs. */
function sweepOf(fields: { sweep: object }, change: Change = () => ({}), repeat = 3): SweepReport {
  const config = configOf({ ...fields, sweep: { ...fields.sweep, repeat } });
  const expanded = expandSweep(config, '.');
  const runs = expanded.cells.flatMap(({ cell }) =>
    Array.from({ length: repeat }, (_, i): SweepRun => {
      const { measured, ...changed } = cell < 3 ? {} : change(i, cell);
      return {
        cell,
        repeat: i,
        seed: 1 + i,
        verdict: 'pass',
        measured: { rounds: (cell < 3 ? 117 : 10) + i, coverage: 1, ...measured },
        spreads: [1, 0.01, 0.00099],
        ...changed,
      };
    }),
  );
  return parseSweepJson(JSON.stringify(sweepJson(reportSweep(config, 1, expanded, runs))));
}

function plotOf(report: SweepReport, choice: PlotChoice = {}): LinesFigure {
  const [plot] = sweepPlots(report, { y: 'rounds', ...choice });
  if (plot === undefined) throw new Error('nothing is drawn');
  return plot;
}

/** The visible text of an SVG file. */
const textsOf = (svg: string): string[] =>
  [...svg.matchAll(/<text[^>]*>(.*?)<\/text>/g)].map(([, text = '']) => text);

const INVALID: Partial<SweepRun> = { verdict: 'fail', failedChecks: ['validity'] };

describe('a sweep figure', () => {
  it("names what's plotted in its title", () => {
    expect(plotOf(sweepOf(AGREEMENT)).title).to.equal('Rounds until agreement by n');
  });

  for (const [word, fields, run] of [
    ['validity', AGREEMENT, INVALID],
    ['unknown', AGREEMENT, { verdict: 'unknown' }],
    ['truncated', GOSSIP, { measured: { truncated: 1 } }],
  ] as const) {
    it(`flags a point when some of its runs have the caveat "${word}"`, () => {
      const plot = plotOf(sweepOf(fields, (i, cell) => (cell === 4 && i > 0 ? run : {})));
      expect(plot.series.map(({ flagged = [] }) => flagged)).to.deep.equal([[], [8]]);
      expectMentions(plot.series[1]?.name ?? '', word, 2, 9);
      expect(textsOf(figureFile(plot, { title: false })).join(' ')).to.include(word);
    });
  }

  it('adds no caveat to the legend when some runs were vacuous and the rest passed', () => {
    const report = sweepOf(AGREEMENT, (i) => (i > 0 ? {} : { verdict: 'unknown', vacuous: true }));
    expect(plotOf(report).series.map(({ name }) => name)).to.deep.equal(['mean', 'midpoint']);
  });

  it('names the failed check in every figure on the page', () => {
    const page = sweepPage(
      sweepOf(AGREEMENT, () => INVALID),
      0,
    );
    const plots = page.figures.filter((figure) => figure.kind === 'lines');
    expect(plots).to.have.length(3);
    for (const plot of plots)
      expectMentions(textsOf(figureFile(plot, { title: false })).join(' '), 'validity', 9);
    expect(plots[0]?.caption).not.to.include('Bars are omitted');
    expectMentions(page.verdictLabel ?? '', 'validity', 9, 18);
  });

  it("shows the coverage when rumors didn't reach all nodes", () => {
    const plot = plotOf(sweepOf(GOSSIP, (_, cell) => ({ measured: { coverage: cell / 100 } })));
    expect(plot.series[0]?.name).to.equal('push');
    expect(plot.series[1]?.name).to.include('3%').and.include('5%');
  });
});

describe('a sweep figure that is 85 mm wide', () => {
  const report = sweepOf(AGREEMENT, () => INVALID);
  const draw = (choice: PlotChoice): string =>
    figureFile(
      plotOf(report, choice),
      fileOptionsOf({ width: '85mm', height: '60mm', noTitle: true }),
    );

  it('fits two panels into a height of 60 mm, and shows each axis title only once', () => {
    const texts = textsOf(draw({ y: 'spread', only: ['n=7', 'n=8'] }));
    expect(texts.filter((text) => /^(?:round|spread)/.test(text))).to.have.length(2);
  });

  it('puts the epsilon label on the left, away from where the curves cross it', () => {
    expect(draw({ y: 'spread', only: ['n=7'] })).not.to.match(/text-anchor="end"[^>]*>epsilon/);
  });

  it('labels a logarithmic axis with powers of 10, without mixing in decimals', () => {
    const texts = textsOf(draw({ y: 'spread', only: ['n=7'] }));
    expect(texts.filter((text) => text.startsWith('10<tspan'))).to.have.length.above(1);
    expect(texts).not.to.include('0.01');
  });

  it('has a tick at or above the highest point, and a transparent background', () => {
    const svg = draw({});
    expect(Math.max(...textsOf(svg).map(Number).filter(Number.isFinite))).to.be.at.least(119);
    expect(svg).not.to.include('<rect width="100%"');
  });
});
