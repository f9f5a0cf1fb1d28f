/** The options of `report --to svg`: what a figure shows, and how it looks on paper. */
import type { Argv } from 'yargs';
import type { FileOptions } from '../report/draw/figure.ts';
import { FONT_PX } from '../report/draw/text.ts';
import type { Axis, Figure } from '../report/page.ts';
import { UsageError } from './command.ts';
import type { PlotChoice } from './sweep/plots.ts';
import { stringOption } from './option-types.ts';

export interface FigureArguments extends PlotChoice {
  readonly figure?: number | undefined;
  readonly xLabel?: string | undefined;
  readonly yLabel?: string | undefined;
  readonly width?: string | undefined;
  readonly height?: string | undefined;
  readonly noTitle?: boolean | undefined;
  readonly noBackground?: boolean | undefined;
}

const GROUP = 'With --to svg:';
const SCALES = ['linear', 'log'] as const;

const text = (describe: string) => ({ ...stringOption(describe), group: GROUP });

const texts = (describe: string) => ({ ...text(describe), array: true, nargs: 1 }) as const;

export function withFigureOptions<T>(parser: Argv<T>) {
  return parser
    .option('y', text('Of a sweep: the quantity, such as rounds or sent; spread shows progress'))
    .option('x', text('Of a sweep: the swept setting on the x axis'))
    .option('curves', text('Of a sweep: the swept setting with a curve for each value'))
    .option('only', texts('Of a sweep: only these combinations, such as f=1; picks a panel'))
    .option('label', texts("Of a sweep: words for a setting or a value, such as 'mine=our rule'"))
    .option('x-label', text('The title of the x axis'))
    .option('y-label', text('The title of the y axis'))
    .option('x-scale', { ...text('Of a sweep: the scale of the x axis'), choices: SCALES })
    .option('y-scale', { ...text('Of a sweep: the scale of the y axis'), choices: SCALES })
    .option('figure', { ...text('Only this figure of the page, from 1'), type: 'number' })
    .option('width', text('Such as 85mm, 3.3in or 600px; on paper, type is 8 pt'))
    .option('height', text('The same, for line charts'))
    .option('no-title', { type: 'boolean', group: GROUP, describe: 'Leave out the title' })
    .option('no-background', {
      type: 'boolean',
      group: GROUP,
      describe: 'Leave out the background (the default for sizes on paper)',
    });
}

export function choosesPlot({ x, y, xScale, yScale, curves, only, label }: PlotChoice): boolean {
  return [x, y, xScale, yScale, curves, only, label].some((value) => value !== undefined);
}

export function hasFigureOptions(args: FigureArguments): boolean {
  const { figure, xLabel, yLabel, width, height, noTitle, noBackground } = args;
  return (
    choosesPlot(args) ||
    [figure, xLabel, yLabel, width, height, noTitle, noBackground].some(
      (value) => value !== undefined,
    )
  );
}

/** Gives the axes of a line chart the titles that the user wants, in place of name and unit. */
export function withAxisLabels(figure: Figure, { xLabel, yLabel }: FigureArguments): Figure {
  if (figure.kind !== 'lines') return figure;
  return { ...figure, x: titled(figure.x, xLabel), y: titled(figure.y, yLabel) };
}

/** @throws {UsageError} if there is no figure of that number. */
export function chosenFigures(
  figures: readonly Figure[],
  { figure }: FigureArguments,
): readonly Figure[] {
  if (figure === undefined) return figures;
  const chosen = figures[figure - 1];
  if (chosen !== undefined && chosen.kind !== 'table') return [chosen];
  const known = figures.flatMap(({ kind, title }, i) =>
    kind === 'table' ? [] : [`\n  ${i + 1}  ${title}`],
  );
  throw new UsageError(`--figure ${figure}: there is no such figure; choose from${known.join('')}`);
}

const MM_PER_UNIT: Readonly<Record<string, number>> = { mm: 1, cm: 10, in: 25.4, pt: 25.4 / 72 };

/** Type is 8 pt on paper, as journals ask. */
const MM_PER_PX = (8 * 25.4) / 72 / FONT_PX;

/** Smaller figures have no room for their axes. */
const SIDE_PX = { min: 180, max: 10_000 };

/** @throws {UsageError} */
export function fileOptionsOf({
  width,
  height,
  noTitle,
  noBackground,
}: FigureArguments): FileOptions {
  const isOnPaper = [width, height].some((length) => /(?:mm|cm|in|pt)$/.test(length ?? ''));
  return {
    width: width === undefined ? undefined : pixelsOf(width, 'width'),
    height: height === undefined ? undefined : pixelsOf(height, 'height'),
    mmPerPx: isOnPaper ? MM_PER_PX : undefined,
    title: noTitle !== true,
    // The off-white background would show on paper.
    background: noBackground !== true && !isOnPaper,
  };
}

function pixelsOf(length: string, option: string): number {
  const [, number, unit = 'px'] = /^([\d.]+) ?(mm|cm|in|pt|px)?$/.exec(length) ?? [];
  const pixels = (Number(number) * (MM_PER_UNIT[unit] ?? MM_PER_PX)) / MM_PER_PX;
  if (pixels >= SIDE_PX.min && pixels <= SIDE_PX.max) return pixels;
  throw new UsageError(
    `--${option} ${length}: must be a length such as 85mm, 3.3in or 600px, ` +
      `from ${Math.ceil(SIDE_PX.min * MM_PER_PX)}mm or ${SIDE_PX.min}px to ${SIDE_PX.max}px`,
  );
}

function titled<A extends Axis>({ unit, ...axis }: A, name: string | undefined) {
  return name === undefined ? { ...axis, ...(unit !== undefined && { unit }) } : { ...axis, name };
}
