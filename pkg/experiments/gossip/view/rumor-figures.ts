/** The figures of rumors: how many nodes know each rumor over time, and the tree along which it spread. */
import { count } from '../../../checkers/wording.ts';
import type { Figure, LinesFigure, Series, TreesFigure } from '../../../report/page.ts';
import { within } from '../../../checkers/rounding.ts';
import { CURVES_MAX, leftOut, sampleOf } from '../../view/sample.ts';
import { placesOf, rounded } from '../../view/timeline.ts';
import type { GossipHistory } from '../checks/history.ts';
import { spreadsOf, type Spread } from '../checks/spread.ts';

/** The limit on points in all curves, and on edges in all trees: a page with more would be slow to load. */
const POINTS_MAX = 50_000;

/** More steps in one curve would blur together. */
const STEPS_MAX = 200;

/** A rumor with its deliveries in order of time, in ms since it started. */
interface Wave {
  readonly spread: Spread;
  readonly heard: readonly (readonly [node: string, from: string, afterMs: number])[];
}

export function rumorFigures(history: GossipHistory): readonly Figure[] {
  const waves = spreadsOf(history).map(waveOf);
  // The rumor that missed the most nodes; among equals, the slowest.
  const [slowest] = waves.toSorted(
    (a, b) => b.spread.missed.length - a.spread.missed.length || lastMs(b) - lastMs(a),
  );
  if (slowest === undefined) return [];
  const { ids } = history.plan;
  const perPage = Math.max(1, Math.floor(POINTS_MAX / ids.length));
  const some = (max: number): readonly Wave[] => {
    const sample = sampleOf(waves, Math.max(2, Math.min(max, perPage)));
    return sample.includes(slowest) ? sample : [slowest, ...sample.slice(1)];
  };
  return [
    knowersFigure(history, { waves, shown: some(CURVES_MAX), slowest }),
    treesFigure(history, { waves, shown: some(Infinity), slowest }),
  ];
}

function waveOf(spread: Spread): Wave {
  const heard = [...spread.delivered].map(
    ([node, { from, at }]) => [node, from, rounded(Math.max(0, at - spread.at))] as const,
  );
  return { spread, heard: heard.toSorted((a, b) => a[2] - b[2]) };
}

function lastMs({ heard }: Wave): number {
  return heard.at(-1)?.[2] ?? 0;
}

interface Waves {
  readonly waves: readonly Wave[];
  readonly shown: readonly Wave[];
  readonly slowest: Wave;
}

function knowersFigure({ plan }: GossipHistory, { waves, shown, slowest }: Waves): LinesFigure {
  const end = waves.reduce((latest, wave) => Math.max(latest, lastMs(wave)), 0);
  const seriesOf = (wave: Wave, role: Series['role']): Series => {
    const steps = wave.heard.map(([, , afterMs], i) => [afterMs, i + 2] as const);
    const last = [end, steps.length + 1] as const;
    return {
      name: wave.spread.id,
      role,
      stepped: true,
      points: [[0, 1], ...sampleOf(steps, STEPS_MAX), last],
    };
  };
  return {
    kind: 'lines',
    title: titleOf(waves),
    caption:
      'How many nodes know a rumor, by the time since it started. Each line is a rumor; the bold one ' +
      `${slowest.spread.missed.length > 0 ? 'missed the most nodes' : 'took the longest'}.` +
      leftOut(shown.length, waves.length, 'rumors'),
    x: { name: 'time since the rumor started', unit: 'ms' },
    y: { name: 'nodes that know it', counted: true },
    series: [
      ...shown.filter((wave) => wave !== slowest).map((wave) => seriesOf(wave, 'faint')),
      seriesOf(slowest, 'chosen'),
    ],
    levels: [{ name: 'all nodes', y: plan.ids.length, role: 'goal' }],
  };
}

function titleOf(waves: readonly Wave[]): string {
  const missing = waves.filter(({ spread }) => spread.missed.length > 0).length;
  if (missing > 0) return `${missing} of ${waves.length} rumors did not reach all nodes`;
  const times = waves.map(lastMs).toSorted((a, b) => a - b);
  const slowest = within(times.at(-1) ?? 0);
  if (waves.length === 1) return `The rumor reached all nodes within ${slowest}`;
  const half = within(times[Math.ceil(times.length / 2) - 1] ?? 0);
  return `Half of the rumors reached all nodes within ${half}, the slowest within ${slowest}`;
}

function treesFigure({ plan }: GossipHistory, { waves, shown, slowest }: Waves): TreesFigure {
  const places = placesOf(plan.ids);
  const placeOf = new Map<string, number>(places);
  return {
    kind: 'trees',
    title: `Rumor ${slowest.spread.id} needed at most ${count(depthOf(slowest), 'hop')}`,
    caption:
      'A line leads from a node to the nodes that heard the rumor from it first.' +
      leftOut(shown.length, waves.length, 'rumors'),
    nodes: plan.ids,
    chosen: shown.indexOf(slowest),
    trees: shown.map(({ spread, heard }) => ({
      name: spread.id,
      root: places.get(spread.origin) ?? 0,
      edges: heard.map(([node, from, afterMs]) => [
        placeOf.get(node) ?? 0,
        placeOf.get(from) ?? 0,
        afterMs,
      ]),
    })),
  };
}

function depthOf({ spread }: Wave): number {
  return [...spread.delivered.values()].reduce((most, { hops }) => Math.max(most, hops), 0);
}
