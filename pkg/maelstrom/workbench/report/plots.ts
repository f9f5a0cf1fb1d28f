/** Plots operation latency and throughput over time, like Jepsen's `checker/perf.clj`. */
import { figureFile } from '../../../report/draw/figure.ts';
import type { Band, LinesFigure, Role, Series } from '../../../report/page.ts';
import { callsOf, type HistoryCall, type OperationHistory } from '../history.ts';
import { faultPhasesOf, bandRoleOf, type FaultPhase } from './phases.ts';
import { groupBy } from '../../../core/maps.ts';
import { formatInteger, count } from '../../../core/wording.ts';

const ROLES = { ok: 'correct', info: 'goal', fail: 'faulty' } as const satisfies Readonly<
  Record<string, Role>
>;

const QUANTILES = [
  [0.5, 'median'],
  [0.95, '95th percentile'],
  [0.99, '99th percentile'],
  [1, 'maximum'],
] as const;

const TYPES = ['ok', 'info', 'fail'] as const;

/** The maximum number of points to draw. Beyond it, we keep every kth request that succeeded, and all others. */
const POINTS_MAX = 20_000;

/** We split a run into about 30 windows for averaging. The limits below bound each window's length, in seconds. */
const WINDOWS = 30;
const WINDOW_MIN_S = 0.5;
const WINDOW_MAX_S = 30;

/** Latencies are clamped to this minimum because the axis is logarithmic. */
const LATENCY_MIN_MS = 0.01;

interface Point {
  readonly f: string;
  readonly type: keyof typeof ROLES;
  /** The invocation and completion times, in seconds. */
  readonly began: number;
  readonly ended: number;
  readonly latencyMs: number;
}

/** Returns the SVG for each plot, keyed by file name. */
export function plotsOf(history: OperationHistory): ReadonlyMap<string, string> {
  const files = ['latency-raw.svg', 'latency-quantiles.svg', 'rate.svg'];
  return new Map(plotFigures(history).map((figure, i) => [files[i] ?? '', figureFile(figure)]));
}

/** Returns figures for raw latency, latency quantiles, and throughput. */
export function plotFigures(history: OperationHistory): readonly LinesFigure[] {
  const points = callsOf(history).flatMap(pointOf);
  const seconds = (history.at(-1)?.time ?? 0) / 1e9;
  const windowS = Math.min(
    WINDOW_MAX_S,
    Math.max(WINDOW_MIN_S, Math.round((10 * seconds) / WINDOWS) / 10),
  );
  const windows = `in ${windowS.toFixed(1)} s windows`;
  const frame = {
    kind: 'lines',
    x: { name: 'time', unit: 's' },
    bands: faultPhasesOf(history).map(bandOf),
  } as const;
  const panelsOf = (
    seriesOf: (some: readonly Point[]) => readonly Series[],
  ): Pick<LinesFigure, 'series' | 'panels'> => {
    const panels = groupByFunction(points).map(([name, some]) => ({
      name,
      series: seriesOf(some),
    }));
    return { series: [], ...(panels.length > 0 && { panels }) };
  };
  const latency = { name: 'latency', unit: 'ms', logarithmic: true } as const;
  const step = Math.ceil(points.length / POINTS_MAX);
  const shown = groupByFunction(points).flatMap(([, all]) =>
    all.filter(({ type }, i) => type !== 'ok' || i % step === 0),
  );
  const isSample = shown.length < points.length;
  return [
    {
      ...frame,
      ...(isSample && { isSample }),
      title: 'Request latency',
      caption:
        'Each point shows when a request was sent and how long it took. Shaded areas mark active faults.' +
        (isSample
          ? ` Showing ${formatInteger(shown.length)} of ${count(points.length, 'request')}, including all that didn't succeed.`
          : ''),
      y: latency,
      series: scatterSeries(shown),
    },
    {
      ...frame,
      title: `Request latency ${windows}`,
      caption: 'Each panel shows one type of request. A window without requests leaves a gap.',
      y: latency,
      ...panelsOf((some) => quantileSeries(some, windowS)),
    },
    {
      ...frame,
      title: `Requests per second ${windows}`,
      caption:
        'Requests are counted when they complete. They either succeed (ok), definitely fail (fail), or have an unknown outcome (info).',
      y: { name: 'operations/s', fromZero: true },
      ...panelsOf((some) => rateSeries(some, windowS)),
    },
  ];
}

function bandOf(phase: FaultPhase): Band {
  const { fault, from, until } = phase;
  return { text: fault, role: bandRoleOf(phase), from: from / 1e9, until: until / 1e9 };
}

function pointOf({ invoke, completion }: HistoryCall): readonly Point[] {
  if (completion === undefined || completion.type === 'invoke') return [];
  return [
    {
      f: invoke.f,
      type: completion.type,
      began: invoke.time / 1e9,
      ended: completion.time / 1e9,
      latencyMs: Math.max(LATENCY_MIN_MS, (completion.time - invoke.time) / 1e6),
    },
  ];
}

/** Groups the points by operation name (`f`), and sorts the groups by that name. */
function groupByFunction(
  points: readonly Point[],
): readonly (readonly [f: string, readonly Point[]])[] {
  return [...groupBy(points, ({ f }) => f)].toSorted(([a], [b]) => (a < b ? -1 : 1));
}

/** Builds one series per operation name and result. Color shows the result, and marker shape shows the name. */
function scatterSeries(points: readonly Point[]): readonly Series[] {
  return groupByFunction(points).flatMap(([f, all], variant) =>
    TYPES.flatMap((type): readonly Series[] => {
      const some = all.filter((point) => point.type === type);
      if (some.length === 0) return [];
      const latencies = some.map(({ began, latencyMs }) => [began, latencyMs] as const);
      return [
        { name: `${f} ${type}`, role: ROLES[type], variant, scattered: true, points: latencies },
      ];
    }),
  );
}

function quantileSeries(points: readonly Point[], windowS: number): readonly Series[] {
  const windows = windowsOf(points, 'began', windowS);
  return QUANTILES.map(([q, name], variant) => ({
    name,
    role: 'compared',
    variant,
    points: windows.map(([middle, inside]) => {
      const sorted = inside.map(({ latencyMs }) => latencyMs).toSorted((a, b) => a - b);
      return [middle, sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))] ?? null];
    }),
  }));
}

function rateSeries(points: readonly Point[], windowS: number): readonly Series[] {
  return TYPES.map((type, variant): Series => {
    const windows = windowsOf(
      points.filter((point) => point.type === type),
      'ended',
      windowS,
    );
    const rates = windows.map(([middle, { length }]) => [middle, length / windowS] as const);
    return { name: type, role: ROLES[type], variant, points: rates };
  }).filter((series) => series.points.length > 0);
}

/** Returns the middle of each window up to the last point's, along with the points in that window. */
function windowsOf(
  points: readonly Point[],
  time: 'began' | 'ended',
  windowS: number,
): readonly (readonly [middle: number, inside: readonly Point[]])[] {
  const windows = groupBy(points, (point) => Math.floor(point[time] / windowS));
  return Array.from({ length: Math.max(-1, ...windows.keys()) + 1 }, (_, i) => [
    Number(((i + 0.5) * windowS).toFixed(2)),
    windows.get(i) ?? [],
  ]);
}
