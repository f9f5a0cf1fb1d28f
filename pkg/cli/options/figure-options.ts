/** The options for `report --to svg`, which control what a figure shows and how it looks in print. */
import type { Argv } from 'yargs';
import type { FileOptions } from '../../report/draw/figure.ts';
import { FONT_PX } from '../../report/draw/text.ts';
import type { Axis, Figure } from '../../report/page.ts';
import { UsageError } from '../shell/command.ts';
import { stringOption } from './option-types.ts';
import type { PlotChoice } from '../sweep/plot-choice.ts';

export interface FigureArguments extends Omit<PlotChoice, 'y'> {
  readonly y?: readonly string[] | undefined;
  readonly figure?: number | undefined;
  readonly xLabel?: string | undefined;
  readonly yLabel?: string | undefined;
  readonly width?: string | undefined;
  readonly height?: string | undefined;
  readonly noTitle?: boolean | undefined;
  readonly noBackground?: boolean | undefined;
}

const GROUP = 'Figure options (with --to svg; --y, --only, and --label also with --to tex):';
const SCALES = ['linear', 'log'] as const;

const text = (describe: string) => ({ ...stringOption(describe), group: GROUP });

const texts = (describe: string) => ({ ...text(describe), array: true, nargs: 1 }) as const;

export function withFigureOptions<T>(parser: Argv<T>) {
  return parser
    .option(
      'y',
      texts(
        'Plot this sweep metric, such as rounds, a ratio, such as sent/nodes.count, or a curve from your measures (repeatable; spread plots convergence)',
      ),
    )
    .option('x', text('Put this setting, metric, ratio, or curve on the x-axis'))
    .option('curves', text('Draw one curve for each value of this swept setting'))
    .option(
      'only',
      texts('Plot only the matching sweep combinations, as in --only f=1 (repeatable)'),
    )
    .option(
      'label',
      texts("Rename a swept setting or value, as in --label 'mine=our rule' (repeatable)"),
    )
    .option('x-label', text('Set the x-axis label'))
    .option('y-label', text('Set the y-axis label'))
    .option('x-scale', { ...text('Set the x-axis scale'), choices: SCALES })
    .option('y-scale', { ...text('Set the y-axis scale'), choices: SCALES })
    .option('figure', { ...text('Export only this figure (numbered from 1)'), type: 'number' })
    .option(
      'width',
      text('Set the width, such as 85mm, 3.3in, or 600px (print sizes use 8 pt text)'),
    )
    .option(
      'height',
      text('Set the height of line charts, including the legend, in the same units as --width'),
    )
    .option('no-title', { type: 'boolean', group: GROUP, describe: 'Omit the title' })
    .option('no-background', {
      type: 'boolean',
      group: GROUP,
      describe: 'Omit the background (the default for sizes in mm, cm, in, or pt)',
    });
}

export function choosesPlot({
  x,
  y,
  xScale,
  yScale,
  curves,
  only,
  label,
}: FigureArguments): boolean {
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

/** Replaces the name and unit on each axis of a line chart with the user's label, if there is one. */
export function withAxisLabels(figure: Figure, { xLabel, yLabel }: FigureArguments): Figure {
  if (figure.kind !== 'lines') return figure;
  return { ...figure, x: titled(figure.x, xLabel), y: titled(figure.y, yLabel) };
}

/** @throws {UsageError} if there's no figure with that number. */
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
  throw new UsageError(`--figure ${figure} doesn't exist. Choose one of:${known.join('')}`);
}

const MM_PER_UNIT: Readonly<Record<string, number>> = { mm: 1, cm: 10, in: 25.4, pt: 25.4 / 72 };

/** The scale at which text prints at 8 pt, which is the font size that journals require. */
const MM_PER_PX = (8 * 25.4) / 72 / FONT_PX;

/** The allowed range for a figure's width and height. Below the minimum, there's no room for the axes. */
const SIDE_PX = { min: 180, max: 10_000 };

/** @throws {UsageError} if the width or height is invalid. */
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
    // Omit the background for print sizes, because its off-white color would be visible on paper.
    background: noBackground !== true && !isOnPaper,
  };
}

function pixelsOf(length: string, option: string): number {
  const [, number, unit = 'px'] = /^([\d.]+) ?(mm|cm|in|pt|px)?$/.exec(length) ?? [];
  const pixels = (Number(number) * (MM_PER_UNIT[unit] ?? MM_PER_PX)) / MM_PER_PX;
  if (pixels >= SIDE_PX.min && pixels <= SIDE_PX.max) return pixels;
  throw new UsageError(
    `--${option} must be a length from ${SIDE_PX.min}px (${Math.ceil(SIDE_PX.min * MM_PER_PX)}mm) to ${SIDE_PX.max}px, ` +
      `but got ${length}. Use a value such as 85mm, 3.3in, or 600px.`,
  );
}

function titled<A extends Axis>({ unit, ...axis }: A, name: string | undefined) {
  return name === undefined ? { ...axis, ...(unit !== undefined && { unit }) } : { ...axis, name };
}
