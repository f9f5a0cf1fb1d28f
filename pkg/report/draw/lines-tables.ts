/** Presents a line chart's data as tables: its points with their error bars, its markers, and its bounds. */
import type { LinesFigure, NamedCells, Series } from '../page.ts';
import { axisTitle, axisValue } from './axes.ts';

/** With more series than this, the table has one row per point instead of one column per series. */
const SERIES_COLUMNS_MAX = 40;

export function linesTables(figure: LinesFigure): readonly NamedCells[] {
  if (figure.data !== undefined) return [figure.data];
  const { x, y, marks = [], areas = [], levels = [], bands = [] } = figure;
  const [xTitle, yTitle] = [axisTitle(x), axisTitle(y)];
  const main = columnPerSeries(figure) ?? rowPerPoint(figure);
  const tables: readonly NamedCells[] = [
    main,
    {
      name: 'Markers',
      columns: [xTitle, yTitle || 'Row', 'Description'],
      rows: marks.map((mark) => [axisValue(x, mark.x), axisValue(y, mark.y), mark.text]),
    },
    {
      name: 'Bounds',
      columns: ['Name', xTitle, 'Low', 'High'],
      rows: [
        ...areas.flatMap(({ name, points }) => points.map((point) => [name, ...point])),
        ...levels.map((level) => [level.name, null, level.y, level.y]),
      ],
    },
    {
      name: 'Faults',
      columns: ['Fault', ...['Start', 'End'].map((name) => axisTitle({ name, unit: x.unit }))],
      rows: bands.map(({ text, from, until }) => [text, from, until]),
    },
  ];
  return tables.filter(({ rows }) => rows.length > 0);
}

/** @returns undefined if this layout would lose data, or leave most cells empty. */
function columnPerSeries({ title, x, y, series, plane }: LinesFigure): NamedCells | undefined {
  const values = series.map((one) => new Map(one.points));
  const xs = [...new Set(values.flatMap((own) => [...own.keys()]))];
  const points = series.reduce((sum, one) => sum + one.points.length, 0);
  const fits = series.every(
    (one, i) =>
      rangeOf(one) === undefined && one.stepped !== true && values[i]?.size === one.points.length,
  );
  const isSparse = series.length > SERIES_COLUMNS_MAX || xs.length * series.length > 3 * points;
  if (!fits || isSparse || points === 0 || plane === true || x.names !== undefined)
    return undefined;
  return {
    name: title,
    columns: [axisTitle(x), ...series.map(({ name }) => name)],
    rows: xs
      .toSorted((a, b) => a - b)
      .map((at) => [at, ...values.map((own) => axisValue(y, own.get(at) ?? null))]),
  };
}

function rowPerPoint({ title, x, y, series, panels }: LinesFigure): NamedCells {
  // The highlighted series comes first, because a page shows only the start of a long table.
  const all = (panels ?? [{ name: undefined, series }])
    .flatMap((panel) => panel.series.map((one) => ({ one, panel: panel.name })))
    .toSorted((a, b) => Number(b.one.role === 'chosen') - Number(a.one.role === 'chosen'));
  const range = all.map(({ one }) => rangeOf(one)).find((it) => it !== undefined);
  return {
    name: title,
    columns: [
      ...(panels === undefined ? [] : ['Panel']),
      'Series',
      axisTitle(x),
      axisTitle(y) || 'Row',
      ...(range === undefined ? [] : [`Low (${range.name})`, `High (${range.name})`]),
    ],
    rows: all.flatMap(({ one, panel }) => {
      const ends = new Map(rangeOf(one)?.points.map(([at, ...both]) => [at, both]));
      return measuredPoints(one).map(([at, value]) => [
        ...(panel === undefined ? [] : [panel]),
        one.name,
        axisValue(x, at),
        axisValue(y, value),
        ...(range === undefined ? [] : (ends.get(at) ?? [null, null])),
      ]);
    }),
  };
}

/** Returns a series' error bars or its band. */
function rangeOf({
  intervals = [],
  band = [],
}: Series): { readonly name: string; readonly points: NonNullable<Series['band']> } | undefined {
  if (intervals.length > 0) return { name: '95% confidence', points: intervals };
  return band.length > 0 ? { name: 'shaded band', points: band } : undefined;
}

/** Leaves out a last point that only extends a step function to the edge of the chart, or a value into a bar. */
function measuredPoints({ points, stepped, broad }: Series): Series['points'] {
  const isBar = broad === true && points.length === 2 && points[0]?.[0] === points[1]?.[0];
  return isBar || (stepped === true && points.at(-1)?.[1] === points.at(-2)?.[1])
    ? points.slice(0, -1)
    : points;
}
