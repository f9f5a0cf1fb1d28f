/** The figures of averaging: the estimates of the nodes, and their variance against what theory expects. */
import { percent, count } from '../../../checkers/wording.ts';
import { exactMean } from '../../../agreement/rational.ts';
import { smallestDistance, digitsFor } from '../../../core/digits.ts';
import { expectedVarianceFactor } from '../../../gossip/theory/averaging.ts';
import type { Figure, Series, LinesFigure } from '../../../report/page.ts';
import { declineFigure } from '../../view/decline-figure.ts';
import { formatShort } from '../../../checkers/rounding.ts';
import { samplingNote, sampleOf } from '../../view/sample.ts';
import { averagingReport, type AveragingReport } from '../checks/averaging.ts';
import type { GossipHistory, GossipNodeHistory } from '../checks/history.ts';
import type { GossipPlan } from '../../../gossip/plan.ts';
import { expectedImbalance, type GraphAveraging } from '../checks/graph-average.ts';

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
  const reached = squares.filter((square) => square > 0).length;
  const last = squares[reached - 1] ?? 0;
  const measured = reached > 1 && first > 0 ? (last / first) ** (1 / (reached - 1)) : undefined;
  const mean = exactMean(Object.values(averaging.inputs));
  return [
    {
      kind: 'lines',
      title: titleOf(report),
      caption:
        'Each line is a node: its estimate of the mean at the end of each cycle.' +
        samplingNote(nodes.length, all.length, 'nodes'),
      x: { name: 'cycle', counted: true },
      y: { name: 'estimate' },
      series: nodes.map((node): Series => ({
        name: node.id,
        role: node.dead ? 'crashed' : 'correct',
        points: estimatesOf(node),
      })),
      levels: [{ name: 'mean of the inputs', y: mean, role: 'goal' }],
    },
    report.graph !== undefined
      ? imbalanceFigure(history.plan, report, report.graph)
      : declineFigure({
          title:
            measured === undefined
              ? isWeighted
                ? 'How unevenly the sum is distributed'
                : 'How far apart the estimates are'
              : `Each cycle reduces the ${isWeighted ? 'imbalance' : 'variance'} to ${percent(measured)}; theory expects ${percent(factor)}`,
          caption:
            (isWeighted
              ? 'The mean square of the difference between what each node holds and its fair share (mass - weight x mean), on a logarithmic scale. '
              : 'The variance of the estimates, on a logarithmic scale. ') +
            'Theory holds for many nodes; a few are faster.',
          step: 'cycle',
          y: { name: isWeighted ? 'mean square' : 'variance' },
          measured: squares,
          theory: squares.map((_, cycle) => first * factor ** cycle),
          theoryName: 'expected',
        }),
  ];
}

/**
 * The imbalance by cycle on a graph. It declines by no constant factor: differences between neighbours vanish fast,
 * those between regions slowly.
 */
export function imbalanceFigure(
  plan: GossipPlan,
  report: AveragingReport,
  graph: GraphAveraging,
): LinesFigure {
  const { cycles, nearAfter } = graph;
  const last = cycles.at(-1) ?? 0;
  const squares = report.imbalance ?? report.variance;
  const shares = expectedImbalance(plan, graph, last);
  return declineFigure({
    title:
      nearAfter === null
        ? `After ${count(last, 'cycle')}, one estimate is still ${formatShort(report.distance, 2)} off`
        : `All estimates are within the tolerance after ${count(nearAfter, 'cycle')}`,
    caption:
      'The mean square of the difference between what each node holds and its fair share, on a logarithmic scale.' +
      (shares.length > 1
        ? ` The expectation for this graph was computed for ${count(shares.length - 1, 'cycle')}.`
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

/** The estimates by cycle. A restarted node counts its cycles from 0 again: its last estimates are used. */
function estimatesOf({ averages }: GossipNodeHistory): Series['points'] {
  const byCycle = new Map(averages.map(({ cycle, value }) => [cycle, value]));
  return [...byCycle]
    .toSorted(([a], [b]) => a - b)
    .map(([cycle, value]) => [cycle, Number.isFinite(value) ? value : null]);
}

/** Faults may remove part of the mass, and the nodes then agree on a value other than the mean. */
function titleOf({ mean, settled, bias, distance, variance, graph }: AveragingReport): string {
  if (graph?.nearAfter === null)
    return `The nodes end up to ${formatShort(distance + Math.abs(bias), 2)} away from the mean`;
  const resolution = smallestDistance(distance, Math.sqrt(variance[0] ?? 0));
  const format = (value: number): string => formatShort(value, digitsFor(value, resolution, 4));
  if (Math.abs(bias) <= distance)
    return `All nodes come close to the mean of the inputs, ${format(mean)}`;
  const side = bias > 0 ? 'above' : 'below';
  return `The nodes settle on ${format(settled)}, which is ${formatShort(Math.abs(bias), 2)} ${side} the mean of the inputs`;
}
