/** The plots of a sweep: how each metric depends on the swept fields. */
import { capitalize, count } from '../../core/wording.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { CellReport, SweepReport } from '../../lab/sweep/report.ts';
import type { Axis, LinesFigure, Series } from '../../report/page.ts';
import { UsageError } from '../command.ts';
import { flawsOf, lowestCurve, coverageNoteOf, withNotes, type Estimate } from './caveats.ts';
import { exponentOf } from './exponent.ts';
import { wordsOfName } from './field-words.ts';
import { spreadPlots } from './spread-plot.ts';
import {
  PLOTTED_CURVES_MAX,
  chooseCurveField,
  findField,
  labelsIn,
  layOut,
  namesOf,
  selectCells,
  settingWords,
  splitAssignment,
  sweptFields,
  type PlottedCurve,
  type PlottedField,
} from './swept-fields.ts';

const TICKS_MAX = 8;

/** An axis is logarithmic if its largest number is at least this many times the smallest. */
const X_LOGARITHMIC_FROM = 16;
const Y_LOGARITHMIC_FROM = 10;

/** The number of characters that fit along the x axis. */
const AXIS_CHARS_MAX = 90;

/** The prefix of the power law in the name of a curve. */
const POWER_PREFIX = '∝ ';

/** The quantities that lie between 0 and 1. */
const SHARES: ReadonlySet<string> = new Set(['passed', 'coverage', 'truncated']);

type ScaleName = 'linear' | 'log';

/** What the user wants to see. Everything that is absent is chosen from the data. */
export interface PlotChoice {
  /** A swept field. */
  readonly x?: string | undefined;
  /** A quantity. */
  readonly y?: string | undefined;
  readonly xScale?: ScaleName | undefined;
  readonly yScale?: ScaleName | undefined;
  /** The swept field with a curve for each value. */
  readonly curves?: string | undefined;
  /** Such as `f=1`: only these combinations are drawn. */
  readonly only?: readonly string[] | undefined;
  /** Such as `mine=our rule`: other words for fields and values. */
  readonly label?: readonly string[] | undefined;
}

/** A plotted metric of a combination, with its 95 % interval. */
interface Measure extends Pick<Axis, 'name' | 'unit'> {
  /** Its name in `sweep.json`. */
  readonly key: string;
  /** The title of its column in the terminal. */
  readonly head: string;
  readonly of: (cell: CellReport) => Estimate;
}

interface SweptAxis {
  readonly field: PlottedField;
  /** The labels of values that are not numbers. */
  readonly names?: readonly string[];
  readonly positionOf: (cell: CellReport) => number;
}

/** The name of the plot by round, in place of a quantity. */
const SPREAD = 'spread';

/**
 * One plot for each metric that differs between combinations, and one of the spread by round. One swept field is the x
 * axis, a second selects the curve, and any others select the panel.
 * @throws {UsageError} if the sweep does not have what is chosen.
 */
export function sweepPlots(whole: SweepReport, choice: PlotChoice = {}): readonly LinesFigure[] {
  const cells = selectCells(whole.cells, choice.only ?? []);
  const report = { ...whole, cells };
  const fields = sweptFields(whole.cells, textsOf(choice.label ?? [], whole.cells));
  const varied = fields.filter((field) => labelsIn(cells, field).length > 1);
  const [x, curve] = (['x', 'curves'] as const).map((option) => {
    const name = choice[option];
    const field = name === undefined ? undefined : findField(fields, `--${option}`, name);
    if (field === undefined || varied.includes(field)) return field;
    throw new UsageError(`--${option} ${name}: it has only one value here`);
  });
  if (x !== undefined && x === curve) throw new UsageError('--x and --curves name the same field');
  const wantsSpread = choice.y === SPREAD && !cells.some(({ figures }) => SPREAD in figures);
  if (wantsSpread && x !== undefined)
    throw new UsageError(`--x ${choice.x}: the spread is drawn by round; use --curves or --only`);
  // Without an x axis to take a field with many values, each of its values gets a panel.
  const short = varied.filter((field) => labelsIn(cells, field).length <= PLOTTED_CURVES_MAX);
  const spreadCurve = curve ?? chooseCurveField(cells, short);
  const hasSpread = wantsSpread || choice.y === undefined;
  const spread = hasSpread
    ? spreadPlots(report, (own) => layOut(own, varied, spreadCurve), choice)
    : [];
  if (wantsSpread && spread.length === 0)
    throw new UsageError(
      `--y ${SPREAD} needs runs of agreement, rumors, or averaging. If an earlier version ran this sweep, run it again with another --out`,
    );
  const means = wantsSpread ? [] : meanPlots(report, { varied, x, curve }, choice);
  const fixed = fields
    .filter((field) => !varied.includes(field) && labelsIn(whole.cells, field).length > 1)
    .map((field) => settingWords(field, labelsIn(cells, field).join()));
  const suffix = fixed.length === 0 ? '' : ` (${fixed.join(', ')})`;
  return [...means, ...spread].map((plot) => ({ ...plot, title: plot.title + suffix }));
}

/** @throws {UsageError} if the sweep has no field or value of a name. */
function textsOf(
  labels: readonly string[],
  cells: readonly CellReport[],
): ReadonlyMap<string, string> {
  const fields = sweptFields(cells, new Map());
  const texts = new Map(labels.map((text) => splitAssignment('--label', text)));
  for (const name of texts.keys()) {
    if (fields.some((field) => [...namesOf(field), ...labelsIn(cells, field)].includes(name)))
      continue;
    const known = fields.map((field) => `\n  ${field.path}: ${labelsIn(cells, field).join('; ')}`);
    throw new UsageError(
      `--label ${name}: name a swept field or one of its values:${known.join('')}`,
    );
  }
  for (const [i, field] of sweptFields(cells, texts).entries())
    if (labelsIn(cells, field).length < labelsIn(cells, fields[i] ?? field).length)
      throw new UsageError(`--label: two values of ${field.path} would have the same words`);
  return texts;
}

interface Roles {
  readonly varied: readonly PlottedField[];
  readonly x: PlottedField | undefined;
  readonly curve: PlottedField | undefined;
}

function meanPlots(
  report: SweepReport,
  { varied, x, curve }: Roles,
  choice: PlotChoice,
): readonly LinesFigure[] {
  const { cells, repeat } = report;
  const measures = choice.y === undefined ? measuresOf(report) : [namedMeasure(report, choice.y)];
  const candidates = varied.filter((other) => other !== curve);
  const field = x ?? chooseXField(cells, candidates);
  if (field === undefined && choice.y !== undefined)
    throw new UsageError(`--y ${choice.y}: no swept field is left for the x axis`);
  if (field === undefined) return [];
  const axis = axisOf(field, cells);
  const others = varied.filter((other) => other !== field);
  const layout = layOut(cells, others, curve ?? chooseCurveField(cells, others));
  const curves = layout.panels.flatMap((panel) => panel.curves);
  const drawn = curves.flatMap((one) => one.cells);
  const variants = 1 + Math.max(...curves.map(({ variant }) => variant));
  const xAxis = xAxisOf(axis, drawn, choice.xScale);
  const base = field.symbol.length === 1 ? field.symbol : 'x';
  return measures.flatMap((measure): LinesFigure | never[] => {
    const { name, unit, key, of } = measure;
    const values = drawn.flatMap((cell) => of(cell).value ?? []);
    if (new Set(values).size < 2 && choice.y === undefined) return [];
    if (choice.yScale === 'log' && values.some((value) => value < 0))
      throw new UsageError(`--y-scale log: ${key} has negative values`);
    const isWide = xAxis.logarithmic && !SHARES.has(key) && spansFactor(Y_LOGARITHMIC_FROM, values);
    const isLogarithmic = choice.yScale === undefined ? isWide === true : choice.yScale === 'log';
    const panels = layout.panels.map((panel) => ({
      name: panel.name,
      series: panel.curves
        .map((one) => seriesOf(measure, one, axis, variants))
        .map((one) => (isLogarithmic && xAxis.logarithmic ? withExponent(one, base) : one)),
    }));
    const all = panels.flatMap(({ series }) => series);
    const lowest = lowestCurve(layout, of, axis.positionOf);
    const claim = lowest === undefined ? '' : `: lowest with ${lowest} at every point`;
    const sentences = [
      `Each point is the mean of ${repeat} runs, and each bar is its 95% confidence interval.`,
      key !== 'passed' && 'There is no bar where all runs gave the same number.',
      values.length < drawn.length && 'There is no point where some run has no value.',
      ...layout.remarks,
      ...varied.map(({ remark }) => remark),
      all.some((series) => series.name.includes(POWER_PREFIX)) &&
        `Where a name ends with ${POWER_PREFIX}${base}^k, the means follow this power of ${field.symbol}.`,
    ];
    const scale = isLogarithmic ? ({ logarithmic: true } as const) : ({ fromZero: true } as const);
    return {
      kind: 'lines',
      title: `${capitalize(name)}${claim || `, by ${field.symbol}`}${layout.omission ?? ''}`,
      caption: sentences.filter(Boolean).join(' '),
      x: xAxis,
      y: { name, ...(unit !== undefined && { unit }), ...scale },
      ...(panels.length > 1 ? { series: [], panels } : { series: all }),
    };
  });
}

function measuresOf({ config }: SweepReport): readonly Measure[] {
  const { columns } = kindOf(config).search.table;
  return [
    {
      name: 'share of runs that passed',
      head: 'passed',
      key: 'passed',
      of: ({ verdicts, runs, vacuous = 0, passShare }) => ({
        value: runs === vacuous ? null : verdicts.pass / (runs - vacuous),
        interval: passShare,
      }),
    },
    ...[...columns, { head: 'ms', figure: 'runMs', label: 'duration of the run' }]
      .filter((column) => !('quantiles' in column))
      .map(({ head, figure, label = head }) => meanOf(figure, head, label)),
  ];
}

/** Names that `--y` takes beside those in tables and figures. */
const OTHER_NAMES: Readonly<Record<string, string>> = { 'sent in all': 'sent' };

function meanOf(key: string, head = key, name = wordsOfName(key).name): Measure {
  return {
    name,
    ...(key.endsWith('Ms') && { unit: 'ms' }),
    head,
    key,
    of: ({ figures }) => {
      const { mean = null, low = null, high = null } = figures[key] ?? {};
      if (low === null || high === null) return { value: mean, interval: null };
      return {
        value: mean,
        interval: [low, SHARES.has(key) ? Math.min(high, Math.max(1, mean ?? 1)) : high],
      };
    },
  };
}

/** Any quantity of the sweep, also one that has no plot on its page. */
function namedMeasure(report: SweepReport, wanted: string): Measure {
  const { cells } = report;
  const keys = new Set(cells.flatMap(({ figures }) => Object.keys(figures)));
  const known = [...measuresOf(report), ...[...keys].map((key) => meanOf(key))].filter(({ of }) =>
    cells.some((cell) => of(cell).value !== null),
  );
  const found = known.find(({ name, key, head }) =>
    [name, key, head].includes(OTHER_NAMES[wanted] ?? wanted),
  );
  if (found !== undefined) return found;
  const spread = cells.some(({ spreadByRound }) => spreadByRound) ? [SPREAD] : [];
  const names = [...new Set(known.map(({ key }) => key)), ...spread].join(', ');
  throw new UsageError(`--y ${wanted}: this sweep has no means of that name; it has ${names}`);
}

/** The numeric field with the most values. Without one, a field whose values are not better off as curves. */
function chooseXField(
  cells: readonly CellReport[],
  fields: readonly PlottedField[],
): PlottedField | undefined {
  const size = (field: PlottedField): number => labelsIn(cells, field).length;
  return fields.toSorted((a, b) => fitnessForX(b) - fitnessForX(a) || size(b) - size(a))[0];
}

function fitnessForX({ numberOf, speaksForItself }: PlottedField): number {
  return numberOf === undefined ? Number(speaksForItself !== true) : 2;
}

function axisOf(field: PlottedField, cells: readonly CellReport[]): SweptAxis {
  if (field.numberOf !== undefined) return { field, positionOf: field.numberOf };
  const names = labelsIn(cells, field);
  return { field, names, positionOf: (cell) => names.indexOf(field.labelOf(cell)) };
}

/** The share of a category's width over which the points of its curves are spread. */
const DODGE_SHARE = 0.6;

function seriesOf(
  measure: Measure,
  { name, variant, cells, allCells }: PlottedCurve,
  axis: SweptAxis,
  variants: number,
): Series {
  const offset =
    axis.names === undefined ? 0 : (DODGE_SHARE * (variant - (variants - 1) / 2)) / variants;
  const all = cells
    .map((cell) => ({ x: axis.positionOf(cell) + offset, cell, ...measure.of(cell) }))
    .toSorted((a, b) => a.x - b.x);
  const isLastDelivery = ['rounds', 'lastDeliveryMs'].includes(measure.key);
  const notes = [...flawsOf(allCells), ...(isLastDelivery ? coverageNoteOf(allCells) : [])];
  const flagged = all.filter(({ cell }) => flawsOf([cell]).length > 0).map(({ x }) => x);
  const runs = count(Math.max(...cells.map((cell) => cell.runs)), 'run');
  return {
    name: withNotes(name ?? (notes.length > 0 ? 'mean' : `mean of ${runs}`), notes),
    ...(flagged.length > 0 && { flagged }),
    role: 'compared',
    variant,
    points: all.map(({ x, value }) => [x, value]),
    intervals: all.flatMap(({ x, interval }) => (interval === null ? [] : [[x, ...interval]])),
    ...(axis.names === undefined ? {} : { scattered: true }),
  };
}

function xAxisOf(axis: SweptAxis, cells: readonly CellReport[], scale?: ScaleName): Axis {
  const { names, positionOf } = axis;
  const { path: field, name, unit } = axis.field;
  const title = { name, ...(unit !== undefined && { unit }) };
  if (scale === 'log' && names !== undefined)
    throw new UsageError(`--x-scale log: the values of ${field} are not numbers`);
  if (names?.some((text) => text.length * names.length > AXIS_CHARS_MAX) === true)
    return {
      name: `place of the value in the sweep of ${field}`,
      names: names.map((_, i) => `${i + 1}.`),
    };
  if (names !== undefined) return { ...title, names };
  const positions = [...new Set(cells.map(positionOf))].toSorted((a, b) => a - b);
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
  if (scale === 'linear' || (scale === undefined && !suitsLogarithm)) return { ...title, ticks };
  // With many values, powers of ten make more readable ticks than a sample of the values.
  return { ...title, logarithmic: true, ...((every === 1 || positions[0] === 0) && { ticks }) };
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

/** Appends the fitted power law to a curve's name, if there is one and the curve's runs are sound. */
function withExponent(series: Series, base: string): Series {
  const known = series.points.flatMap(([x, y]) => (y === null ? [] : [[x, y] as const]));
  const exponent = exponentOf(known);
  if (exponent === undefined || series.flagged !== undefined) return series;
  return { ...series, name: `${series.name}: ${POWER_PREFIX}${base}^${exponent.toFixed(2)}` };
}
