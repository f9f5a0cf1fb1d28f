/** Averaging figures, which show the nodes' estimates and compare their variance with the theoretical prediction. */
import { percent, count } from '../../../core/wording.ts';
import { smallestDistance, digitsFor } from '../../../core/digits.ts';
import { expectedVarianceFactor } from '../../../algorithms/gossip/theory/averaging.ts';
import type { Figure, Series, LinesFigure } from '../../../report/page.ts';
import { declineFigure } from '../../../experiment/view/decline-figure.ts';
import { formatShort, formatRoundedUp } from '../../../core/rounding.ts';
import { sampledCaption, sampleOf } from '../../../experiment/view/sample.ts';
import type { AveragingReport } from '../checks/averaging-report.ts';
import { averagingOutcome } from '../checks/averaging-report.ts';
import { averagingReport, factorPerCycle } from '../checks/averaging.ts';
import { estimatesByCycle } from '../checks/cycles.ts';
import { type GossipHistory } from '../checks/history.ts';
import { expectedImbalance, type AveragingRun } from '../checks/graph-average.ts';

export function averagingFigures(history: GossipHistory): readonly Figure[] {
  const { averaging } = history.plan;
  const report = averagingReport(history);
  if (averaging === undefined || report === undefined) return [];
  const all = [...history.nodes.values()];
  const nodes = sampleOf(all);
  const { mean } = report;
  return [
    {
      kind: 'lines',
      title: averagingTitle(report),
      ...sampledCaption(
        "Each line shows one node's estimate of the mean at the end of each cycle.",
        nodes.length,
        all.length,
        'nodes',
      ),
      x: { name: 'cycle', counted: true },
      y: { name: 'estimate' },
      series: nodes.map((node): Series => ({
        name: node.id,
        role: node.hasCrashed ? 'crashed' : 'correct',
        points: estimatesByCycle(history, node).map(([x, y]) => [x, Number.isFinite(y) ? y : null]),
      })),
      levels: [{ name: 'mean of the inputs', y: mean, role: 'goal' }],
    },
    varianceFigure(history, report),
  ];
}

/** Plots the variance of the estimates in each cycle, next to the prediction for a run without faults. */
export function varianceFigure(run: AveragingRun, report: AveragingReport): LinesFigure {
  const { variance, graph } = report;
  const hasFaults = run.isDisturbed || run.plan.loss > 0;
  const isPushSum = run.plan.averaging?.protocol === 'push-sum';
  // Push-sum's theory is about the imbalance, which we omit if there are faults, because losing weight shrinks it too.
  const imbalance = isPushSum && !hasFaults ? report.imbalance : undefined;
  const shares = isPushSum && imbalance === undefined ? [] : expectedSharesOf(run, report);
  return declineFigure({
    title: varianceTitle(report),
    caption: [
      'The variance of the estimates, on a logarithmic scale.',
      imbalance &&
        "Theory predicts the imbalance, which is the mean squared difference between each node's mass and its fair share (weight × mean).",
      shares.length > 1 &&
        (graph === undefined
          ? 'The prediction assumes a large cluster. Small clusters converge faster.'
          : `The expected curve for this topology was computed for ${count(graph.cycles[shares.length - 1] ?? 0, 'cycle')}.`),
    ]
      .filter(Boolean)
      .join(' '),
    step: 'cycle',
    ...(graph && { steps: graph.cycles }),
    y: { name: 'variance' },
    measured: variance,
    ...(imbalance && { part: { name: 'imbalance', measured: imbalance } }),
    theory: shares.map((share) => share * (variance[0] ?? 0)),
    theoryName: hasFaults
      ? 'expected without faults'
      : imbalance
        ? 'expected imbalance'
        : 'expected',
  });
}

/**
 * Returns the expected fraction of the initial imbalance that's left in each reported cycle. On a graph, it doesn't
 * shrink by a constant factor, because differences between regions last longer than differences between neighbors.
 */
function expectedSharesOf(
  run: AveragingRun,
  { graph, variance }: AveragingReport,
): readonly number[] {
  const { protocol = 'push-pull' } = run.plan.averaging ?? {};
  if (protocol === 'custom') return [];
  const factor = expectedVarianceFactor(protocol);
  if (graph === undefined) return variance.map((_, cycle) => factor ** cycle);
  const shares = expectedImbalance(run, graph, graph.cycles.at(-1) ?? 0);
  return graph.cycles.flatMap((cycle) => shares[cycle] ?? []);
}

function varianceTitle(report: AveragingReport): string {
  const { graph, distance } = report;
  const factor = factorPerCycle(report);
  if (graph === undefined)
    return factor === undefined ? 'How far apart the estimates are' : paceText(factor);
  return graph.nearAfter === null
    ? `After ${count(graph.cycles.at(-1) ?? 0, 'cycle')}, an estimate is still off by ${formatShort(distance, 2)}`
    : `All estimates are within the tolerance after ${count(graph.nearAfter, 'cycle')}`;
}

/** Describes the outcome. If faults removed some of the mass, the nodes can agree on a value other than the mean. */
export function averagingTitle(report: AveragingReport): string {
  const { mean, settled, bias, distance, range, error = distance + Math.abs(bias) } = report;
  if (!Number.isFinite(distance + bias)) return 'The estimates overflow the floating-point range';
  switch (averagingOutcome(report)) {
    case 'mean':
      return `All nodes converge to the mean of the inputs (${formatMean(mean, report)})`;
    case 'biased':
      return `The nodes converge to ${formatMean(settled, report)}, which is ${formatShort(Math.abs(bias), 2)} ${bias > 0 ? 'above' : 'below'} the mean of the inputs`;
    case 'apart':
      return `The estimates ${distance > range ? 'diverge and ' : ''}end up as much as ${formatRoundedUp(error)} away from the mean`;
  }
}

/** Formats a mean with enough digits to distinguish it from both the inputs and the converged value. */
export function formatMean(value: number, report: AveragingReport): string {
  const bias = averagingOutcome(report) === 'biased' ? Math.abs(report.bias) : 0;
  return formatShort(value, digitsFor(value, smallestDistance(bias, report.range / 100), 5));
}

/** Describes the convergence rate. Each cycle multiplied the variance by `factor`. */
export function paceText(factor: number): string {
  return `On average, each cycle ${factor > 1 ? 'raises' : 'reduces'} the variance to ${percent(factor)} of its previous value`;
}
