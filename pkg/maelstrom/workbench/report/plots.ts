/** Plots operation latency and throughput over time, like Jepsen's `checker/perf.clj`. */
import { figureFile } from '../../../report/draw/figure.ts';
import type { Band, LinesFigure, Role, Series } from '../../../report/page.ts';
import { callsOf, type HistoryCall, type OperationHistory } from '../history.ts';
import { faultPhasesOf, bandRoleOf, type FaultPhase } from './phases.ts';
import { groupBy } from '../../../core/maps.ts';

const ROLES = { ok: 'correct', info: 'goal', fail: 'faulty' } as const satisfies Readonly<
  Record<string, Role>
>;

const QUANTILES = [0.5, 0.95, 0.99, 1] as const;

const TYPES = ['ok', 'info', 'fail'] as const;

/** The maximum number of points to draw. Larger sets are downsampled by keeping every kth point. */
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
  const windowS = Math.min(WINDOW_MAX_S, Math.max(WINDOW_MIN_S, seconds / WINDOWS));
  const windows = `in ${windowS.toFixed(1)} s windows`;
  const frame = {
    kind: 'lines',
    x: { name: 'time', unit: 's' },
    bands: faultPhasesOf(history).map(bandOf),
  } as const;
  const latency = { name: 'latency', unit: 'ms', logarithmic: true } as const;
  return [
    {
      ...frame,
      title: 'Request latency',
      caption:
        'Each point shows when a request was sent and how long it took. Shaded areas mark active faults.',
      y: latency,
      series: seriesByResult(points, scatter, Math.ceil(points.length / POINTS_MAX)),
    },
    {
      ...frame,
      title: `Latency ${windows}`,
      caption:
        'The curve for quantile 0.5 shows the median latency, and the curve for quantile 1 shows the maximum.',
      y: latency,
      series: quantileSeries(points, windowS),
    },
    {
      ...frame,
      title: `Requests per second ${windows}`,
      caption:
        'Requests are counted when they complete. They either succeed (ok), definitely fail (fail), or have an unknown outcome (info).',
      y: { name: 'operations/s', fromZero: true },
      series: seriesByResult(points, (some) => ({ points: ratesOf(some, windowS) })),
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
function seriesByResult(
  points: readonly Point[],
  draw: (some: readonly Point[]) => Pick<Series, 'points' | 'scattered'>,
  step = 1,
): readonly Series[] {
  return groupByFunction(points).flatMap(([f, all], variant) =>
    TYPES.flatMap((type): readonly Series[] => {
      const some = all.filter((point, i) => point.type === type && i % step === 0);
      if (some.length === 0) return [];
      return [{ name: `${f} ${type}`, role: ROLES[type], variant, ...draw(some) }];
    }),
  );
}

function scatter(points: readonly Point[]): Pick<Series, 'points' | 'scattered'> {
  return { scattered: true, points: points.map(({ began, latencyMs }) => [began, latencyMs]) };
}

function quantileSeries(points: readonly Point[], windowS: number): readonly Series[] {
  return groupByFunction(points).flatMap(([f, all], group) => {
    const windows = groupBy(all, ({ began }) => Math.floor(began / windowS));
    const last = Math.max(-1, ...windows.keys());
    return QUANTILES.map((q, i): Series => {
      // A window with no operations leaves a gap in the curve.
      const heights = Array.from({ length: last + 1 }, (_, window) => {
        const inside = windows.get(window) ?? [];
        const sorted = inside.map(({ latencyMs }) => latencyMs).toSorted((a, b) => a - b);
        const at = Math.min(sorted.length - 1, Math.floor(q * sorted.length));
        return [(window + 0.5) * windowS, sorted[at] ?? null] as const;
      });
      const variant = group * QUANTILES.length + i;
      return { name: `${f} ${q}`, role: 'compared', variant, points: heights };
    });
  });
}

function ratesOf(points: readonly Point[], windowS: number): Series['points'] {
  const windows = groupBy(points, ({ ended }) => Math.floor(ended / windowS));
  const rate = (i: number): number => (windows.get(i)?.length ?? 0) / windowS;
  const length = Math.max(...windows.keys()) + 1;
  return Array.from({ length }, (_, i) => [(i + 0.5) * windowS, rate(i)]);
}
