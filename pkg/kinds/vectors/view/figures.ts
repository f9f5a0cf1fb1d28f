/** The figures of a vector agreement run. */
import { count, formatInteger } from '../../../core/wording.ts';
import type { ValueJson } from '../../../algorithms/agreement/arithmetic.ts';
import { toNumber } from '../../../core/rational.ts';
import { smallestDistance } from '../../../core/digits.ts';
import { type VectorRoundResult, roundResults } from '../result.ts';
import { dimensionOf, type VectorsPlan, RECORDED_MAX } from '../../../algorithms/vectors/plan.ts';
import type { Area, Figure, LinesFigure } from '../../../report/page.ts';
import type { TraceRecord } from '../../../trace/record.ts';
import { declineFigure } from '../../../experiment/view/decline-figure.ts';
import { namesOrCount } from '../../../experiment/view/fault-text.ts';
import { messagesFigure } from '../../../experiment/view/messages-figure.ts';
import { inferMessages } from '../../../experiment/view/paired-messages.ts';
import { formatShort } from '../../../core/rounding.ts';
import { sampledCaption, sampleOf } from '../../../experiment/view/sample.ts';
import { roundEventsOf, wasValueUsedIn } from '../../../experiment/view/round-events.ts';
import { VectorsHistory } from '../history.ts';
import { exactValue } from '../../../algorithms/agreement/spread.ts';
import { decidedOutsideHull } from '../checks/registry.ts';
import { COORDINATES_SHOWN, centroidOf, distanceOf } from '../../../algorithms/vectors/vector.ts';
import { type Json } from '../../../core/json.ts';
import { attackFigures, coordinateOf, pathsFigure, plottedAxes, roleOf } from './plane-figures.ts';

/** The slack that we allow when comparing distances, because their square roots have rounding errors. */
const ROUNDING_FACTOR = 1 + 1e-9;

/** The smallest difference that printed coordinates must show: epsilon, or the inputs' diameter if that's smaller. */
export function visibleDistance(
  epsilon: ValueJson,
  [inputs]: readonly VectorRoundResult[],
): number {
  return smallestDistance(toNumber(exactValue('rational', epsilon)), inputs?.diameter ?? 0);
}

export function vectorsFigures(
  plan: VectorsPlan,
  records: readonly TraceRecord[],
): readonly Figure[] {
  const history = VectorsHistory.of(plan, records);
  const rounds = roundResults(history);
  const resolution = visibleDistance(plan.epsilon, rounds);
  const messages = messagesFigure(records, {
    ids: plan.ids,
    liars: plan.liars,
    events: roundEventsOf(plan.ids, records, resolution),
    resolution,
    matters: wasValueUsedIn(records),
    inferred: (max) => inferMessages(records, max),
    meaning: 'a point that was used',
    areExcerpts: plan.rule === 'own' && dimensionOf(plan) > RECORDED_MAX.honest,
  });
  const title = titleOf(history, rounds);
  const d = dimensionOf(plan);
  // A few coordinates say little about a long point, so the distances come first.
  const isLong = d > COORDINATES_SHOWN;
  const figures = (): readonly Figure[] => {
    const axes = isLong ? plottedAxes(history) : [...Array(d).keys()];
    const paths =
      d === 2
        ? [pathsFigure(history, title, resolution) ?? []].flat()
        : axes.map((axis, i) =>
            axisFigure(
              history,
              axis,
              i === 0 && !isLong ? title : `Coordinate ${axis + 1} of ${formatInteger(d)} by round`,
            ),
          );
    const [distances, attack] = [diameterFigure(plan, rounds), attackFigures(history)];
    if (isLong) return [...attack, { ...distances, title }, driftFigure(history), ...paths];
    return [...attack, ...paths, distances, ...(plan.rule === 'own' ? [driftFigure(history)] : [])];
  };
  return [...(rounds.length === 0 ? [] : figures()), ...(messages === undefined ? [] : [messages])];
}

function titleOf(history: VectorsHistory, rounds: readonly VectorRoundResult[]): string {
  const { plan, survivors } = history;
  const outsiders = plan.validity === 'hull' ? decidedOutsideHull(history) : [];
  if (outsiders.length > 0)
    return `${namesOrCount(outsiders)} decided outside the convex hull of the honest inputs`;
  const reached = Math.min(...survivors.map((node) => node.rounds.length)) - 1;
  const near = 1 + rounds.findLastIndex(({ round }) => !history.agrees(history.pointsIn(round)));
  if (near <= reached && near < rounds.length)
    return `After ${count(near, 'round')}, all points were within epsilon`;
  const last = rounds[reached] ?? rounds.at(-1);
  return `After ${count(last?.round ?? 0, 'round')}, the points were still ${formatShort(last?.diameter ?? 0, 2)} apart`;
}

/** Plots one coordinate by round, for points with more than two coordinates. */
function axisFigure(history: VectorsHistory, axis: number, title: string): LinesFigure {
  const { honest, inputs } = history;
  const nodes = sampleOf(honest);
  const at = (point: Json): number => coordinateOf(point, axis);
  const coordinates = inputs.map(at);
  const [low, high] = [Math.min(...coordinates), Math.max(...coordinates)];
  const last = history.roundCount - 1;
  const range: Area['points'] = [0, last].map((round) => [round, low, high]);
  return {
    kind: 'lines',
    title,
    ...sampledCaption(
      `Each line shows coordinate ${axis + 1} of one node's point. The band is the range of honest inputs.`,
      nodes.length,
      honest.length,
      'nodes',
    ),
    x: { name: 'round', counted: true },
    y: { name: `coordinate ${axis + 1}` },
    areas: last < 1 ? [] : [{ name: 'input range', role: 'bound', points: range }],
    series: nodes.map((node) => ({
      name: node.id,
      role: roleOf(node),
      points: node.rounds.map(({ value }, round) => [round, at(value)]),
    })),
  };
}

function driftFigure(history: VectorsHistory): LinesFigure {
  const [nodes, mean] = [sampleOf(history.honest), centroidOf(history.vectors(history.inputs))];
  return {
    kind: 'lines',
    title: `The points ended up to ${formatShort(history.meanDistance ?? 0, 3)} from the honest mean`,
    ...sampledCaption(
      `Each line shows how far one node's point is from the mean of the honest inputs.`,
      nodes.length,
      history.honest.length,
      'nodes',
    ),
    x: { name: 'round', counted: true },
    y: { name: 'distance', fromZero: true },
    series: nodes.map((node) => ({
      name: node.id,
      role: roleOf(node),
      points: history
        .vectors(node.rounds.map(({ value }) => value))
        .map((point, round) => [round, distanceOf(point, mean)]),
    })),
  };
}

function diameterFigure(plan: VectorsPlan, rounds: readonly VectorRoundResult[]): LinesFigure {
  const isProven = plan.outsideModel === undefined && plan.rule !== 'own';
  const beyond = rounds.find(
    ({ diameter, bound = Infinity }) => diameter > bound * ROUNDING_FACTOR,
  );
  return declineFigure({
    title: !isProven
      ? 'Distance between points, with no proven bound'
      : beyond === undefined
        ? 'The distance between points stayed within the proven bound'
        : `The distance between points exceeded the proven bound in round ${beyond.round}`,
    caption: 'The distance between the two farthest points, on a logarithmic scale.',
    step: 'round',
    y: { name: 'distance' },
    measured: rounds.map(({ diameter }) => diameter),
    theory: rounds.map(({ bound }) => (isProven ? bound : undefined)),
    theoryName: 'proven bound',
    level: { name: 'epsilon', y: toNumber(exactValue('rational', plan.epsilon)), role: 'goal' },
  });
}
