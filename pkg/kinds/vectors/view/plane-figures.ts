/** Draws points in the plane of the two coordinates that matter most. */
import { dimensionOf, hasKappa } from '../../../algorithms/vectors/plan.ts';
import { cornersOf, type Vector } from '../../../algorithms/vectors/vector.ts';
import { isArray, type Json } from '../../../core/json.ts';
import { formatShort, numberOf } from '../../../core/rounding.ts';
import { oncePerHistory } from '../../../checkers/derived.ts';
import { stepValueText } from '../../../experiment/view/round-events.ts';
import { sampledCaption, sampleOf } from '../../../experiment/view/sample.ts';
import type { Area, LinesFigure, Mark, NamedCells, Role } from '../../../report/page.ts';
import { escapeOf, ratiosOf } from '../checks/claims.ts';
import { REGIONS } from '../checks/held-points.ts';
import { callsBehind, callsIn, keyAxes, type RuleCall } from '../checks/rule-calls.ts';
import type { Ratio } from '../checks/yardstick.ts';
import type { VectorNodeHistory, VectorsHistory } from '../history.ts';
import type { VectorsResult } from '../result.ts';
import { hullArea, type PlanePoint } from './hull-area.ts';

type Axes = readonly [x: number, y: number];

/** What a custom rule did worst in a run, and the calls in which it did so. The first call is the main one. */
interface Finding {
  readonly text: string;
  readonly calls: readonly RuleCall[];
  /** Whether it breaks a claim. */
  readonly isRefuting: boolean;
  readonly axis?: number | undefined;
}

export function escapeText({
  node,
  region,
  distance,
}: NonNullable<VectorsResult['escape']>): string {
  return `${node} left the ${REGIONS[region]} of the honest inputs by ${region === 'hull' ? 'at least ' : ''}${formatShort(distance, 3)}`;
}

/** Lists the findings, with any that breaks a claim first. */
const findingsOf = oncePerHistory((history: VectorsHistory): readonly Finding[] => {
  const { plan } = history;
  if (plan.rule !== 'own') return [];
  const ratio = (name: Ratio, describe: (ids: string, value: string) => string): Finding[] => {
    const ratios = ratiosOf(history)[name];
    const worst = Math.max(0, ...ratios);
    const calls = worst === 0 ? [] : callsBehind(history, name, ratios.indexOf(worst));
    const text = describe(
      calls.map(({ id }) => id).join(' and '),
      worst < Infinity ? formatShort(worst, 3) : 'infinity',
    );
    return calls.length === 0
      ? []
      : [{ text, calls, isRefuting: worst > (plan[name] ?? Infinity) }];
  };
  const escapes = [escapeOf(history) ?? []].flat().map(({ call, axis, ...escape }): Finding => ({
    text: escapeText({ ...escape, node: call.id, round: call.round }),
    calls: [call],
    isRefuting: plan.validity === 'hull' || plan.validity === escape.region,
    axis,
  }));
  return [
    ...escapes,
    ...(hasKappa(plan) ? ratio('kappa', (id, value) => `${id} reached a kappa of ${value}`) : []),
    ...ratio('factor', (ids, value) => `${ids} reached a contraction factor of ${value}`),
  ].toSorted((a, b) => Number(b.isRefuting) - Number(a.isRefuting));
});

/** The coordinates in which the main finding shows most, in ascending order. */
export function plottedAxes(history: VectorsHistory): Axes {
  const [main] = findingsOf(history);
  const ranked = main === undefined ? [] : [main.axis ?? [], keyAxes(main.calls)].flat();
  const [x = 0, y = 1] = [...new Set([...ranked, 0, 1])].slice(0, 2).toSorted((a, b) => a - b);
  return [x, y];
}

export function roleOf({ dead }: VectorNodeHistory): Role {
  return dead ? 'crashed' : 'correct';
}

export function coordinateOf(point: Json, axis: number): number {
  return (isArray(point) ? numberOf(point[axis]) : undefined) ?? 0;
}

function planePointOf(point: Json, [x, y]: Axes): PlanePoint {
  return [coordinateOf(point, x), coordinateOf(point, y)];
}

/** Returns the fields that both figures share. */
function planeOf(
  history: VectorsHistory,
  axes: Axes,
  region: 'box' | 'hull',
): Pick<LinesFigure, 'kind' | 'plane' | 'x' | 'y' | 'areas'> {
  const points = hullArea(
    history.inputs.map((input) => planePointOf(input, axes)),
    region,
  );
  const name = history.plan.validity === 'none' ? 'honest inputs' : 'valid region';
  const areas: Area[] = points.length < 2 ? [] : [{ name, role: 'bound', points }];
  const [x, y] = axes;
  return {
    kind: 'lines',
    plane: true,
    x: { name: `coordinate ${x + 1}` },
    y: { name: `coordinate ${y + 1}` },
    areas,
  };
}

/** Draws the round in which a custom rule did worst, unless it was neither attacked nor refuted. */
export function attackFigures(history: VectorsHistory): readonly LinesFigure[] {
  const [main, ...others] = findingsOf(history);
  const [first] = main?.calls ?? [];
  if (
    main === undefined ||
    first === undefined ||
    !(main.isRefuting || history.plan.liars.length > 0)
  )
    return [];
  const related = [main, ...others]
    .flatMap((finding) => finding.calls)
    .filter(({ round }) => round === first.round);
  const calls = [...new Map(related.map((call) => [call.id, call])).values()].slice(0, 2);
  const axes = plottedAxes(history);
  const region =
    history.plan.validity === 'none'
      ? (escapeOf(history)?.region ?? 'hull')
      : history.plan.validity;
  const honest = history.honest.flatMap((node) =>
    history.vectors([node.heldIn(first.round) ?? null]).map((point) => ({ id: node.id, point })),
  );
  const mark = (point: Vector, text: string, look: Pick<Mark, 'shape' | 'name' | 'role'>): Mark => {
    const [x, y] = planePointOf(point, axes);
    return { x, y, text: `${text}: ${stepValueText([x, y], 0.001)}`, ...look };
  };
  const held = honest.map(({ id, point }) =>
    mark(point, id, { shape: 'dot', name: 'honest point', role: 'correct' }),
  );
  const results = calls.map(({ id, result }, i) =>
    mark(result, `${id}'s result`, {
      shape: 'cross',
      name: `${id}'s result`,
      role: i === 0 ? 'chosen' : 'goal',
    }),
  );
  const lies = calls.flatMap((call, i) =>
    lieMarks(call, axes).map((lie): Mark => ({
      ...lie,
      name: `lie to ${call.id}`,
      role: i === 0 ? 'faulty' : 'goal',
    })),
  );
  const isCut = calls.some(({ received }) =>
    received.some(({ point }) => point.length < first.result.length),
  );
  return [
    {
      ...planeOf(history, axes, region),
      title: `In round ${first.round}, ${main.text}`,
      caption: [
        `The honest points before the round, the lies, and what the rule returned. The shaded area is the ${REGIONS[region]} of the honest inputs.`,
        ...(first === escapeOf(history)?.call && first.round + 2 < history.roundCount
          ? [
              'This is the first round in which a result was outside, and later ones can be farther out.',
            ]
          : []),
        ...(dimensionOf(history.plan) > 2
          ? [
              `These are the two coordinates in which the result strays most${region === 'hull' ? ', so a point that looks inside the hull can be outside it' : ''}.`,
            ]
          : []),
        ...others.map(({ text, calls: [call] }) => `In round ${call?.round}, ${text}.`),
        ...(isCut ? ['The trace has only the start of each lie.'] : []),
      ].join(' '),
      ...(isCut && { isSample: true }),
      series: [],
      marks: [...held, ...broughtNear(lies, [...held, ...results]), ...results],
      data: callsData(calls),
    },
  ];
}

/** A lie that isn't finite, or whose coordinates the trace lacks, has no place in the plane. */
function lieMarks({ id, received }: RuleCall, axes: Axes): readonly Mark[] {
  return received.flatMap(({ from, isLie, point }): Mark[] => {
    const [x = Number.NaN, y = Number.NaN] = axes.map((axis) => point[axis]);
    const text = `${from} to ${id}: ${stepValueText([x, y], 0.001)}`;
    return isLie && Number.isFinite(x + y)
      ? [{ x, y, text, shape: 'diamond', name: 'lie', role: 'faulty' }]
      : [];
  });
}

/** How far from the other points a lie is drawn at most, as a multiple of their width. */
const REACH_MAX = 1.5;

/** A distant lie would shrink everything else to a dot, so it's drawn closer, in its own direction. */
function broughtNear(
  lies: readonly Mark[],
  others: readonly Pick<Mark, 'x' | 'y'>[],
): readonly Mark[] {
  const [[left = 0, bottom = 0], [right = 0, top = 0]] = cornersOf(
    others.map(({ x, y }) => [x, y]),
  );
  const [centerX, centerY] = [left / 2 + right / 2, bottom / 2 + top / 2];
  const limit = (REACH_MAX + 1 / 2) * (Math.max(right - left, top - bottom) || 1);
  return lies.map((lie) => {
    const share = limit / Math.hypot(lie.x - centerX, lie.y - centerY);
    if (share >= 1) return lie;
    const [x, y] = [centerX + share * (lie.x - centerX), centerY + share * (lie.y - centerY)];
    return { ...lie, x, y, name: `${lie.name} (farther than drawn)` };
  });
}

/** Has a row for every coordinate, and a column for each point that a node got or returned. */
function callsData(calls: readonly RuleCall[]): NamedCells {
  const columns = calls.flatMap(({ id, received, result }) => [
    ...received.map(
      ({ from, isLie, point }) => [`${isLie ? 'Byzantine ' : ''}${from} to ${id}`, point] as const,
    ),
    [`${id}'s result`, result] as const,
  ]);
  return {
    name: `The rule's calls in round ${calls[0]?.round}`,
    columns: ['Coordinate', ...columns.map(([name]) => name)],
    rows: (calls[0]?.result ?? []).map((_, k) => [
      k + 1,
      ...columns.map(([, point]) => cellOf(point[k])),
    ]),
  };
}

function cellOf(x: number | undefined): number | string | null {
  if (x === undefined) return null;
  return Number.isFinite(x) ? x : String(x);
}

/** The lies of this many rounds are marked. Later ones would crowd around the decision. */
const LIE_ROUNDS_MAX = 3;

/** Draws each node's path from its input. Returns undefined if no node has started. */
export function pathsFigure(
  history: VectorsHistory,
  title: string,
  resolution = 0.001,
): LinesFigure | undefined {
  const [{ honest, plan }, axes] = [history, plottedAxes(history)];
  const region = plan.validity === 'none' ? 'hull' : plan.validity;
  const nodes = sampleOf(honest);
  const series = nodes.map((node) => ({
    name: node.id,
    role: roleOf(node),
    points: node.rounds.map(({ value }) => planePointOf(value, axes)),
    timesMs: node.roundTimes,
  }));
  const visited = series.flatMap(({ points }) => points.map(([x, y]) => ({ x, y })));
  if (visited.length === 0) return undefined;
  const decisions = nodes.flatMap(({ id, decisions: [decision] }): Mark[] => {
    if (decision === undefined) return [];
    const [x, y] = planePointOf(decision.value, axes);
    const text = `${id} decides ${stepValueText([x, y], resolution)}`;
    return [{ x, y, shape: 'dot', name: 'decision', role: 'goal', text }];
  });
  const lies = [...Array(plan.liars.length === 0 ? 0 : LIE_ROUNDS_MAX).keys()].flatMap((round) =>
    callsIn(history, round).flatMap((call) => {
      const atMs = history.nodes.get(call.id)?.roundTimes[round + 1] ?? 0;
      return lieMarks(call, axes).map((lie) => ({ ...lie, atMs }));
    }),
  );
  const distinct = sampleOf([
    ...new Map(lies.toReversed().map((lie) => [`${lie.x} ${lie.y}`, lie])).values(),
  ]);
  const caption =
    "Each line traces one node's path from its input to its decision, round by round. " +
    `The shaded area is the ${REGIONS[region]} of the honest inputs${plan.validity === 'none' ? '' : ', and all points must stay inside it'}.` +
    (lies.length === 0 ? '' : ' Diamonds are the lies of the first few rounds.');
  const drawn = broughtNear(distinct, visited);
  return {
    ...planeOf(history, axes, region),
    title,
    ...sampledCaption(caption, nodes.length, honest.length, 'nodes'),
    ...((dimensionOf(plan) > 2 || drawn.some((lie, i) => lie !== distinct[i])) && {
      isSample: true,
    }),
    series,
    marks: [...drawn, ...decisions],
  };
}
