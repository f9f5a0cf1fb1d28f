/** Figures for large-scale simulations, which plot aggregate curves because there are too many nodes to show. */
import { count } from '../../../core/wording.ts';
import { expectedGrowth } from '../../../algorithms/gossip/theory/growth.ts';
import type { Figure, LinesFigure, Series } from '../../../report/page.ts';
import { declineFigure } from '../../../experiment/view/decline-figure.ts';
import { CURVES_MAX, sampledCaption, sampleOf } from '../../../experiment/view/sample.ts';
import { largeScaleAverages, spreadingModelOf, largeScaleTheory } from './measures.ts';
import { largeScaleMeasures } from './result.ts';
import { hasMillisecondSteps } from './delays.ts';
import type { LargeScaleHistory } from './history.ts';
import { averagingTitle, varianceFigure } from '../view/averaging-figures.ts';
import { duration } from '../../../core/rounding.ts';

const NOT_SHOWN = 'This run is too large to show each node or message.';

export function largeScaleFigures(history: LargeScaleHistory): readonly Figure[] {
  return [
    ...(history.rumors.size === 0 ? [] : [growthFigure(history)]),
    ...averagesFigures(history),
  ];
}

function growthFigure(history: LargeScaleHistory): LinesFigure {
  const { living, plan } = history;
  const rumors = [...history.rumors.values()];
  const missing = rumors.filter(({ missed }) => missed > 0).slice(0, CURVES_MAX);
  const whole = rumors.filter(({ missed }) => missed === 0);
  const shown = [...missing, ...sampleOf(whole, CURVES_MAX - missing.length)];
  const spreading = spreadingModelOf(history);
  const growth =
    spreading === undefined || hasMillisecondSteps(plan) || largeScaleTheory(history) === undefined
      ? []
      : expectedGrowth(spreading, living);
  const step = hasMillisecondSteps(plan)
    ? 'millisecond'
    : plan.rumors?.mode === 'spec'
      ? 'hop'
      : 'round';
  const most = Math.max(...rumors.map(({ missed }) => missed));
  const points = growth.map((nodes, i) => [i, Math.round(nodes)] as const);
  const expected: Series = { name: 'expected', role: 'bound', points };
  const curves = shown.map(({ id, steps, missed }): Series => ({
    name: id,
    role: shown.length === 1 ? 'chosen' : 'correct',
    // Nodes can also crash after a rumor's last step.
    points: steps.map((fact, i) => [
      fact.step,
      i === steps.length - 1 ? living - missed : fact.living - fact.lacking + fact.heard,
    ]),
  }));
  return {
    kind: 'lines',
    title:
      most === 0
        ? `All live nodes were reached${timeText(history)}`
        : `${rumors.length === 1 ? 'The rumor missed' : 'Each rumor missed at most'} ${most} of ${living} live nodes`,
    ...sampledCaption(
      `The number of live nodes that have a rumor after each ${step}. Each line represents one rumor. ${NOT_SHOWN}`,
      shown.length,
      rumors.length,
      'rumors',
    ),
    x: { name: `${step}s since the rumor started`, counted: true },
    y: { name: 'nodes reached', counted: true },
    series: growth.length === 0 ? curves : [expected, ...curves],
    levels: [{ name: 'all live nodes', y: living, role: 'goal' }],
  };
}

/** Quotes the result's measure of how long the rumors took. */
function timeText(history: LargeScaleHistory): string {
  const { rumors = 0, rounds, lastHop, lastDeliveryMs } = largeScaleMeasures(history).rumors ?? {};
  if (typeof rounds === 'number')
    return ` in ${count(Math.round(rounds), 'round')}${rumors > 1 ? ' on average' : ''}`;
  if (lastDeliveryMs) return ` within ${duration(lastDeliveryMs.max)}`;
  return lastHop ? ` within ${count(lastHop.max, 'hop')}` : '';
}

function averagesFigures(history: LargeScaleHistory): readonly LinesFigure[] {
  const report = largeScaleAverages(history);
  if (report === undefined) {
    const measured = history.cycles.map(({ variance }) => variance);
    const labels = {
      title: 'Variance of the estimates',
      caption: NOT_SHOWN,
      step: 'cycle',
      y: { name: 'variance' },
    };
    return measured.length === 0
      ? []
      : [declineFigure({ ...labels, measured, theory: [], theoryName: '' })];
  }
  const figure = varianceFigure(history, report);
  const title = report.graph === undefined ? averagingTitle(report) : figure.title;
  return [{ ...figure, title, caption: `${figure.caption} ${NOT_SHOWN}` }];
}
