/** Averaging figures, which show the nodes' estimates and compare their variance with the theoretical prediction. */
import { percent, count } from '../../../core/wording.ts';
import { smallestDistance, digitsFor } from '../../../core/digits.ts';
import { expectedVarianceFactor } from '../../../algorithms/gossip/theory/averaging.ts';
import type { Figure, Series, LinesFigure } from '../../../report/page.ts';
import { declineFigure } from '../../../experiment/view/decline-figure.ts';
import { formatShort, formatRoundedUp } from '../../../core/rounding.ts';
import { samplingNote, sampleOf } from '../../../experiment/view/sample.ts';
import {
  averagingReport,
  type AveragingReport,
  averagingOutcome,
  factorPerCycle,
} from '../checks/averaging.ts';
import { estimatesByCycle, type GossipHistory } from '../checks/history.ts';
import {
  expectedImbalance,
  type GraphAveraging,
  type AveragingRun,
} from '../checks/graph-average.ts';

export function averagingFigures(history: GossipHistory): readonly Figure[] {
  const { averaging } = history.plan;
  const report = averagingReport(history);
  if (averaging === undefined || report === undefined) return [];
  const all = [...history.nodes.values()];
  const nodes = sampleOf(all);
  const factor = expectedVarianceFactor(averaging.protocol);
  const isWeighted = report.imbalance !== undefined;
  const squares = report.imbalance ?? report.variance;
  const [first = 0] = squares;
  const measured = factorPerCycle(report);
  const { mean } = report;
  return [
    {
      kind: 'lines',
      title: averagingTitle(report),
      caption:
        "Each line shows one node's estimate of the mean at the end of each cycle." +
        samplingNote(nodes.length, all.length, 'nodes'),
      x: { name: 'cycle', counted: true },
      y: { name: 'estimate' },
      series: nodes.map((node): Series => ({
        name: node.id,
        role: node.dead ? 'crashed' : 'correct',
        points: estimatesByCycle(node).map(([x, y]) => [x, Number.isFinite(y) ? y : null]),
      })),
      levels: [{ name: 'mean of the inputs', y: mean, role: 'goal' }],
    },
    report.graph !== undefined
      ? imbalanceFigure(history, report, report.graph)
      : declineFigure({
          title:
            measured === undefined
              ? isWeighted
                ? 'How unevenly the sum is distributed'
                : 'How far apart the estimates are'
              : `${paceText(report, measured)} (expected: ${percent(factor)})`,
          caption:
            (isWeighted
              ? "The mean squared difference between each node's mass and its fair share (weight × mean), on a logarithmic scale. "
              : 'The variance of the estimates, on a logarithmic scale. ') +
            'The prediction assumes a large cluster. Small clusters converge faster.',
          step: 'cycle',
          y: { name: isWeighted ? 'mean square' : 'variance' },
          measured: squares,
          theory: squares.map((_, cycle) => first * factor ** cycle),
          theoryName: 'expected',
        }),
  ];
}

/**
 * Plots the imbalance per cycle on a network topology. The imbalance doesn't shrink by a constant factor, because
 * differences between neighbors disappear quickly while differences between regions last longer.
 */
export function imbalanceFigure(
  history: AveragingRun,
  report: AveragingReport,
  graph: GraphAveraging,
): LinesFigure {
  const { cycles, nearAfter } = graph;
  const last = cycles.at(-1) ?? 0;
  const squares = report.imbalance ?? report.variance;
  const shares = expectedImbalance(history, graph, last);
  return declineFigure({
    title:
      nearAfter === null
        ? `After ${count(last, 'cycle')}, an estimate is still off by ${formatShort(report.distance, 2)}`
        : `All estimates are within the tolerance after ${count(nearAfter, 'cycle')}`,
    caption:
      "The mean squared difference between each node's mass and its fair share, on a logarithmic scale." +
      (shares.length > 1
        ? ` The expected curve for this topology was computed for ${count(shares.length - 1, 'cycle')}.`
        : ''),
    step: 'cycle',
    steps: cycles,
    y: { name: 'imbalance' },
    measured: squares,
    theory: cycles
      .flatMap((cycle) => shares[cycle] ?? [])
      .map((share) => share * (squares[0] ?? 0)),
    theoryName: 'expected',
  });
}

/** Describes the outcome. If faults removed some of the mass, the nodes can agree on a value other than the mean. */
export function averagingTitle(report: AveragingReport): string {
  const { mean, settled, bias, distance, range } = report;
  if (!Number.isFinite(distance + bias)) return 'The estimates overflow the floating-point range';
  switch (averagingOutcome(report)) {
    case 'mean':
      return `All nodes converge to the mean of the inputs (${formatMean(mean, report)})`;
    case 'biased':
      return `The nodes converge to ${formatMean(settled, report)}, which is ${formatShort(Math.abs(bias), 2)} ${bias > 0 ? 'above' : 'below'} the mean of the inputs`;
    case 'apart':
      return `The estimates ${distance > range ? 'diverge and ' : ''}end up as much as ${formatRoundedUp(distance + Math.abs(bias))} away from the mean`;
  }
}

/** Formats a mean with enough digits to distinguish it from both the inputs and the converged value. */
export function formatMean(value: number, report: AveragingReport): string {
  const bias = averagingOutcome(report) === 'biased' ? Math.abs(report.bias) : 0;
  return formatShort(value, digitsFor(value, smallestDistance(bias, report.range / 100), 5));
}

/** Describes the convergence rate. Each cycle multiplied the imbalance or variance by `factor`. */
export function paceText({ imbalance }: AveragingReport, factor: number): string {
  const what = imbalance === undefined ? 'variance' : 'imbalance';
  return `Each cycle ${factor > 1 ? 'raises' : 'reduces'} the ${what} to ${percent(factor)} of its previous value`;
}
