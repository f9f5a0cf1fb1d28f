/** The plots of a sweep: how each metric depends on the swept fields. */
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { CellReport, SweepReport } from '../../lab/sweep/report.ts';
import type { Axis, LinesFigure, Series } from '../../report/page.ts';
import { UsageError } from '../command.ts';
import { exponentOf } from './exponent.ts';
import { settingLabel, shortFieldName } from './table.ts';

/** More curves than these cannot be told apart. */
const CURVES_MAX = 6;

const TICKS_MAX = 8;

/** An axis is logarithmic if its largest number is at least this many times the smallest. */
const X_LOGARITHMIC_FROM = 16;
const Y_LOGARITHMIC_FROM = 10;

/** The number of characters that fit along the x axis. */
const AXIS_CHARS_MAX = 90;

/** The prefix of the power law in the name of a curve. */
const POWER_PREFIX = '∝ ';

type Panels = NonNullable<LinesFigure['panels']>;

type ScaleName = 'linear' | 'log';

/** What the user wants to see. Everything that is absent is chosen from the data. */
export interface PlotChoice {
  /** A swept field. */
  readonly x?: string | undefined;
  /** A quantity. */
  readonly y?: string | undefined;
  readonly xScale?: ScaleName | undefined;
  readonly yScale?: ScaleName | undefined;
}

/** A plotted metric of a combination, with its 95 % interval. */
interface Measure {
  readonly name: string;
  /** Its name in `sweep.json`. */
  readonly key: string;
  /** Whether the values lie between 0 and 1. */
  readonly isShare: boolean;
  readonly of: (cell: CellReport) => {
    readonly value: number | null;
    readonly interval: readonly [number, number] | null;
  };
}

interface SweptAxis {
  readonly name: string;
  /** The labels of values that are not numbers. */
  readonly names?: readonly string[];
  /** Whether the names are numbers that stand for values too long to be written side by side. */
  readonly isNumbered?: boolean;
  readonly positionOf: (cell: CellReport) => number;
}

/**
 * One plot for each metric that differs between combinations. One swept field is the x axis, a second selects the
 * curve, and any others select the panel.
 * @throws {UsageError} if the sweep does not have what is chosen.
 */
export function sweepPlots(report: SweepReport, choice: PlotChoice = {}): readonly LinesFigure[] {
  const { cells, repeat } = report;
  const axis = chooseXField(cells, choice.x);
  if (axis === undefined) return [];
  const others = Object.keys(cells[0]?.values ?? {})
    .filter((name) => name !== axis.name)
    .map((name) => ({
      name,
      values: [...new Set(cells.map((cell) => settingLabel(cell, name, cells)))],
    }))
    .filter(({ values }) => values.length > 1)
    // The field with the fewest values selects the curve, as only a few curves can be compared in one panel.
    .toSorted((a, b) => a.values.length - b.values.length);
  const [curve, ...facets] = others;
  const panelOf = (cell: CellReport): string =>
    facets
      .map(({ name }) => `${shortFieldName(name)} ${settingLabel(cell, name, cells)}`)
      .join(', ');
  const panels = [...new Set(cells.map(panelOf))];
  const measures = choice.y === undefined ? measuresOf(report) : [namedMeasure(report, choice.y)];
  return measures.flatMap((measure): readonly LinesFigure[] => {
    const plainPanels = panels.map((panel) => ({
      name: panel,
      series: (curve?.values ?? ['']).slice(0, CURVES_MAX).flatMap((value, variant) => {
        const own = cells.filter(
          (cell) =>
            panelOf(cell) === panel &&
            (curve === undefined || settingLabel(cell, curve.name, cells) === value),
        );
        const name =
          curve === undefined ? measure.name : `${shortFieldName(curve.name)} = ${value}`;
        return own.length === 0 ? [] : [seriesOf(measure, own, { axis, variant, name })];
      }),
    }));
    const values = plainPanels.flatMap(({ series }) =>
      series.flatMap(({ points }) => points.flatMap(([, value]) => value ?? [])),
    );
    if (new Set(values).size < 2 && choice.y === undefined) return [];
    const x = xAxisOf(axis, plainPanels, choice.xScale);
    if (choice.yScale === 'log' && values.some((value) => value < 0))
      throw new UsageError(`--y-scale log: ${measure.name} has negative values`);
    const isLogarithmic =
      choice.yScale === undefined
        ? x.logarithmic === true && !measure.isShare && spansFactor(Y_LOGARITHMIC_FROM, values)
        : choice.yScale === 'log';
    const finalPanels =
      isLogarithmic && x.logarithmic === true
        ? plainPanels.map((panel) => withExponents(panel, x.name))
        : plainPanels;
    const [only] = finalPanels;
    const y = measure.name === 'ms' ? 'duration (ms)' : measure.name;
    return [
      {
        kind: 'lines',
        title: `${y.charAt(0).toUpperCase()}${y.slice(1)}${plainPanels.length > 1 ? panelRankingText(plainPanels) : `, by ${shortFieldName(axis.name)}`}`,
        caption:
          `Each point is the mean of ${repeat} runs, and each bar its 95 % confidence interval. ` +
          'There is no bar where all runs gave the same number.' +
          (curve !== undefined && curve.values.length > CURVES_MAX
            ? ` Only the first ${CURVES_MAX} of the ${curve.values.length} values of ${shortFieldName(curve.name)} are drawn; sweep.csv has them all.`
            : '') +
          (axis.isNumbered === true
            ? ` The values of ${shortFieldName(axis.name)} have numbers, in the order of the file.`
            : '') +
          (facets.length === 0
            ? ''
            : ` There is one panel per ${facets.map(({ name }) => shortFieldName(name)).join(' and ')}.`) +
          (finalPanels.some(({ series }) => series.some(({ name }) => name.includes(POWER_PREFIX)))
            ? ` Where a name ends with ${POWER_PREFIX}${x.name}^k, the means follow this power of ${x.name}.`
            : ''),
        x,
        y: {
          name: y,
          ...(isLogarithmic && { logarithmic: true }),
          ...(!isLogarithmic && !measure.name.startsWith('share') && { fromZero: true }),
        },
        series: finalPanels.length > 1 ? [] : (only?.series ?? []),
        ...(finalPanels.length > 1 ? { panels: finalPanels } : {}),
      },
    ];
  });
}

function measuresOf({ config }: SweepReport): readonly Measure[] {
  const { columns } = kindOf(config).search.table;
  return [
    {
      name: 'share of runs that passed',
      key: 'passed',
      isShare: true,
      of: ({ verdicts, runs, passShare }) => {
        return { value: runs === 0 ? null : verdicts.pass / runs, interval: passShare };
      },
    },
    ...[...columns, { head: 'ms', figure: 'runMs' }]
      .filter((column) => !('quantiles' in column))
      .map(({ head, figure }) => meanOf(figure, head)),
  ];
}

function meanOf(key: string, name: string): Measure {
  return {
    name,
    key,
    isShare: key === 'coverage',
    of: ({ figures }) => {
      const { mean = null, low = null, high = null } = figures[key] ?? {};
      return { value: mean, interval: low === null || high === null ? null : [low, high] };
    },
  };
}

/** Any quantity of the sweep, also one that has no plot on its page. */
function namedMeasure(report: SweepReport, wanted: string): Measure {
  const { cells } = report;
  const keys = new Set(cells.flatMap(({ figures }) => Object.keys(figures)));
  const known = [...measuresOf(report), ...[...keys].map((key) => meanOf(key, key))].filter(
    ({ of }) => cells.some((cell) => of(cell).value !== null),
  );
  const found = known.find(({ name, key }) => wanted === name || wanted === key);
  if (found !== undefined) return found;
  const names = [...new Set(known.map(({ key }) => key))].join(', ');
  throw new UsageError(`--y ${wanted}: this sweep has no means of that name; it has ${names}`);
}

/** Chooses the numeric field with the most values or, if none is numeric, any field with the most values. */
function chooseXField(
  cells: readonly CellReport[],
  wanted: string | undefined,
): SweptAxis | undefined {
  const fields = Object.keys(cells[0]?.values ?? {}).map((name) => {
    const values = new Set(cells.map(({ values: all }) => all[name]));
    return { name, values, isNumber: [...values].every((value) => typeof value === 'number') };
  });
  const allowed = fields.filter(({ name }) =>
    [undefined, name, shortFieldName(name)].includes(wanted),
  );
  if (wanted !== undefined && allowed.length === 0) {
    const names = fields.map(({ name }) => name).join(', ');
    throw new UsageError(`--x ${wanted}: this sweep varies only ${names}`);
  }
  const [best] = allowed.toSorted(
    (a, b) => Number(b.isNumber) - Number(a.isNumber) || b.values.size - a.values.size,
  );
  if (best === undefined || best.values.size < 2) return undefined;
  const { name, isNumber } = best;
  if (isNumber) return { name, positionOf: ({ values }) => Number(values[name]) };
  const names = [...new Set(cells.map((cell) => settingLabel(cell, name, cells)))];
  const isNumbered = names.some((text) => text.length * names.length > AXIS_CHARS_MAX);
  return {
    name,
    names: isNumbered ? names.map((_, i) => `${i + 1}`) : names,
    isNumbered,
    positionOf: (cell) => names.indexOf(settingLabel(cell, name, cells)),
  };
}

function seriesOf(
  { of }: Measure,
  cells: readonly CellReport[],
  {
    axis,
    variant,
    name,
  }: { readonly axis: SweptAxis; readonly variant: number; readonly name: string },
): Series {
  const all = cells
    .map((cell) => ({ x: axis.positionOf(cell), ...of(cell) }))
    .toSorted((a, b) => a.x - b.x);
  return {
    name,
    role: 'compared',
    variant,
    points: all.map(({ x, value }) => [x, value]),
    intervals: all.flatMap(({ x, interval }) => (interval === null ? [] : [[x, ...interval]])),
    ...(axis.names === undefined ? {} : { scattered: true }),
  };
}

function xAxisOf({ name: field, names }: SweptAxis, panels: Panels, scale?: ScaleName): Axis {
  const name = shortFieldName(field);
  if (scale === 'log' && names !== undefined)
    throw new UsageError(`--x-scale log: the values of ${field} are not numbers`);
  if (names !== undefined) return { name, names };
  const positions = [
    ...new Set(
      panels.flatMap(({ series }) => series.flatMap(({ points }) => points.map(([x]) => x))),
    ),
  ].toSorted((a, b) => a - b);
  const every = Math.ceil(positions.length / TICKS_MAX);
  const ticks = positions.filter((_, i) => i % every === 0);
  // 0 has a place of its own on a logarithmic axis.
  const others = positions.filter((position) => position !== 0);
  if (scale === 'log' && others.some((position) => position < 0))
    throw new UsageError(`--x-scale log: ${field} has negative values`);
  // Numbers such as 1 to 20 are at equal distances on a linear axis, and crowded on a logarithmic one.
  const suitsLogarithm =
    spansFactor(X_LOGARITHMIC_FROM, others) &&
    largestGap(others.map((position) => Math.log(position))) <= largestGap(others);
  if (scale === 'linear' || (scale === undefined && !suitsLogarithm)) return { name, ticks };
  // With many values, powers of ten make more readable ticks than a sample of the values.
  return { name, logarithmic: true, ...((every === 1 || positions[0] === 0) && { ticks }) };
}

/** Whether all values are positive, and the largest is at least `factor` times the smallest. */
function spansFactor(factor: number, values: readonly number[]): boolean {
  const least = Math.min(...values);
  return least > 0 && Math.max(...values) >= factor * least;
}

/**
 * The largest gap between neighbours, as a share of the whole range.
 * @param positions In ascending order.
 */
function largestGap(positions: readonly number[]): number {
  const gaps = positions.slice(1).map((position, i) => position - (positions[i] ?? position));
  return Math.max(...gaps) / ((positions.at(-1) ?? 0) - (positions[0] ?? 0));
}

/** Appends the fitted power law, where there is one, to the name of each curve of a log-log plot. */
function withExponents(panel: Panels[number], x: string): Panels[number] {
  const series = panel.series.map((one) => {
    const known = one.points.flatMap(([at, value]) =>
      value === null ? [] : [[at, value] as const],
    );
    const exponent = exponentOf(known);
    if (exponent === undefined) return one;
    return { ...one, name: `${one.name}: ${POWER_PREFIX}${x}^${exponent.toFixed(2)}` };
  });
  return { ...panel, series };
}

/** Names the panels with the lowest and the highest mean; '' if their points are not comparable. */
function panelRankingText(panels: Panels): string {
  const means = panels.map(({ name, series }) => {
    const values = series.flatMap(({ points }) => points.map(([, value]) => value));
    const known = values.filter((value) => value !== null);
    const sum = known.reduce((total, value) => total + value, 0);
    return {
      name,
      mean: sum / known.length,
      isWhole: known.length === values.length,
      of: values.length,
    };
  });
  const [lowest, ...others] = means.toSorted((a, b) => a.mean - b.mean);
  const highest = others.at(-1);
  const areAlike = means.every(({ isWhole, of }) => isWhole && of === lowest?.of);
  if (lowest === undefined || highest === undefined || !areAlike) return '';
  if (highest.mean < lowest.mean * 1.02) return ': about the same in all panels';
  return `: lowest with ${lowest.name} (${twoDigits(lowest.mean)} on average), highest with ${highest.name} (${twoDigits(highest.mean)})`;
}

function twoDigits(value: number): string {
  return Number(value.toPrecision(2)).toLocaleString('en');
}
