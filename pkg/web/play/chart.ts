/** The line chart next to the player, which shows each node's value over time. */
import type { Curve, Stage } from '../../lab/play/stage.ts';
import {
  type Figure,
  type LinesFigure,
  type Role,
  type Series,
  type Mark,
} from '../../report/page.ts';
import { xRange, yRange } from '../../report/draw/extent.ts';

/** If there are more nodes than this, the curves are drawn faintly. */
const DISTINCT_CURVES_MAX = 25;

export function stageChartOf(stage: Stage, figures: readonly Figure[], own?: Figure): LinesFigure {
  const { title, unit, endMs, nodes, curves } = stage;
  const messages = figures.find((figure) => figure.kind === 'messages');
  const isEmpty = curves === undefined && seriesOf(nodes, endMs).length === 0;
  // If there are no node values to plot, as can happen with a custom protocol, use a time chart from the report.
  if (isEmpty && own?.kind === 'lines') return withMean(own);
  return {
    kind: 'lines',
    title,
    caption: '',
    x: { name: 'time', unit: 'ms' },
    y: { name: unit, ...(curves === undefined ? {} : { fromZero: true, counted: true }) },
    series: curves?.map((curve) => curveOf(curve, endMs)) ?? seriesOf(nodes, endMs),
    bands: messages?.bands ?? [],
  };
}

/** Cuts off a figure of paths in the plane at a time, and marks where each node is. The axes stay as they are. */
export function pathsUntil(figure: LinesFigure, nowMs: number): LinesFigure {
  const series = figure.series.map((one) => ({
    ...one,
    points: one.points.filter((_, i) => i === 0 || (one.timesMs?.[i] ?? 0) <= nowMs),
  }));
  const places = series.flatMap(({ name, role, points }): Mark[] => {
    const [x, y] = points.at(-1) ?? [];
    return x === undefined || typeof y !== 'number'
      ? []
      : [{ x, y, shape: 'dot', name: 'current point', role, text: name }];
  });
  const past = (figure.marks ?? []).filter(({ atMs = Infinity }) => atMs <= nowMs);
  return {
    ...figure,
    series,
    marks: [...past, ...places],
    span: { x: xRange(figure), y: yRange(figure) },
  };
}

/** Adds the mean of the nodes' curves, which shows whether a protocol preserves their sum. */
function withMean(figure: LinesFigure): LinesFigure {
  const { series } = figure;
  if (series.length < 2 || !series.every(({ stepped }) => stepped)) return figure;
  const latest = new Map<number, number>();
  const points = series
    .flatMap((one, node) => one.points.map(([atMs, value]) => ({ node, atMs, value })))
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ node, atMs, value }) => {
      if (value !== null) latest.set(node, value);
      return [
        atMs,
        latest.size < series.length ? null : latest.values().reduce((a, b) => a + b) / latest.size,
      ] as const;
    });
  return { ...figure, series: [...series, { name: 'mean', role: 'bound', stepped: true, points }] };
}

function curveOf({ name, points }: Curve, endMs: number): Series {
  const last = points.at(-1)?.[1] ?? null;
  return { name, role: 'correct', stepped: true, points: [...points, [endMs, last]] };
}

function seriesOf(nodes: Stage['nodes'], endMs: number): readonly Series[] {
  const plain: Role = nodes.length > DISTINCT_CURVES_MAX ? 'faint' : 'correct';
  return nodes
    // Skip Byzantine nodes, because their internal values are unrelated to the values that they send.
    .filter(({ lies, holds }) => !lies && holds.some(({ value }) => value !== null))
    .map(({ id, holds, dead }) => {
      const last = holds.at(-1);
      // A curve ends when its node crashes, unless a later value was recorded for that node.
      const until = Math.max(Math.min(dead.at(-1)?.[0] ?? endMs, endMs), last?.atMs ?? 0);
      const points = holds.map(({ atMs, value }) => [atMs, value] as const);
      return {
        name: id,
        role: dead.length > 0 ? 'crashed' : plain,
        stepped: true,
        points: [...points, [until, last?.value ?? null]],
      };
    });
}
