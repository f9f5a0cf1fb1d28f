/** Shows how the nodes' views of the group grow as newcomers join, next to the group's actual size. */
import { count } from '../../../core/wording.ts';
import { sampleOf, sampledCaption } from '../../../experiment/view/sample.ts';
import { endMsOf, roundPageMs } from '../../../experiment/view/time-axis.ts';
import type { LinesFigure, Series } from '../../../report/page.ts';
import type { Timeline } from '../../../trace/timeline.ts';
import { isGone, type GossipHistory, type GossipNodeHistory } from '../checks/history.ts';

const [LINES_MAX, STEPS_MAX] = [40, 200];

type Point = readonly [atMs: number, size: number];

export function viewSizeFigure({ plan, nodes, timeline }: GossipHistory): LinesFigure {
  const endMs = endMsOf(timeline);
  const joined = [...nodes.values()].filter(({ joinedMs }) => joinedMs !== null);
  const shown = sampleOf(joined, LINES_MAX);
  const first = plan.founders?.length ?? plan.ids.length;
  const actual = actualSizes(first, joined, timeline);
  return {
    kind: 'lines',
    title: `The group started with ${count(first, 'node')}, and ${timeline.end === undefined ? 'now has' : 'ended with'} ${actual.at(-1)?.[1]}`,
    ...sampledCaption(
      'Each thin line is the number of members that one node knew of, including itself and those it suspected. The bold line is the number of running nodes.',
      shown.length,
      joined.length,
      'nodes',
    ),
    ...(actual.length > STEPS_MAX && { isSample: true }),
    x: { name: 'time', unit: 'ms' },
    y: { name: 'members', counted: true },
    series: [
      ...shown.map((node) => {
        const death = timeline.deaths.find(({ id, to }) => id === node.id && to === Infinity);
        return seriesOf(
          node.id,
          'faint',
          viewSizes(node, timeline),
          roundPageMs(death?.from ?? endMs),
        );
      }),
      seriesOf('running nodes', 'chosen', actual, endMs),
    ],
  };
}

function actualSizes(
  first: number,
  joined: readonly GossipNodeHistory[],
  { deaths }: Timeline,
): readonly Point[] {
  const changes = [
    ...joined.flatMap(({ joinedMs }): Point[] =>
      typeof joinedMs === 'number' ? [[joinedMs, 1]] : [],
    ),
    ...deaths.flatMap(({ from, to }): Point[] => [
      [from, -1],
      [to, 1],
    ]),
  ].filter(([at]) => at < Infinity);
  let size = first;
  const sizes = changes
    .toSorted(([a], [b]) => a - b)
    .map(([at, by]): Point => [roundPageMs(at), (size += by)]);
  return lastPerTime([[0, first], ...sizes]);
}

function viewSizes(
  { id, members, joinedMs }: GossipNodeHistory,
  timeline: Timeline,
): readonly Point[] {
  const [view, restarts] = [new Set([id]), [...timeline.restartsOf(id)]];
  const sizes = members.map((fact): Point => {
    // A new process starts with an empty view.
    for (; (restarts[0] ?? Infinity) <= fact.at; restarts.shift()) view.clear();
    if (isGone(fact)) view.delete(fact.id);
    else view.add(fact.id);
    return [roundPageMs(fact.at), view.add(id).size];
  });
  return lastPerTime(sizes.length > 0 ? sizes : [[roundPageMs(joinedMs ?? 0), 1]]);
}

function lastPerTime(points: readonly Point[]): readonly Point[] {
  return [...new Map(points)];
}

function seriesOf(
  name: string,
  role: Series['role'],
  points: readonly Point[],
  untilMs: number,
): Series {
  const last: Point = [untilMs, points.at(-1)?.[1] ?? 0];
  return { name, role, stepped: true, points: [...sampleOf(points, STEPS_MAX), last] };
}
