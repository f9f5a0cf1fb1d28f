/** Plots a decreasing quantity against its theoretical value, on a logarithmic scale. */
import type { Axis, LinesFigure, Role, Series } from '../../report/page.ts';

interface DeclineOptions extends Pick<LinesFigure, 'title' | 'caption'> {
  /** The x-axis label, such as rounds or cycles. The axis starts at 0. */
  readonly step: string;
  readonly y: Axis;
  /** The x value of each entry in `measured`, for data that skips steps. Defaults to the entry's index. */
  readonly steps?: readonly number[];
  /** The measured value at each step. */
  readonly measured: readonly number[];
  /** The theoretical value at each step, or undefined if there is none. */
  readonly theory: readonly (number | undefined)[];
  readonly theoryName: string;
  /** The same measurement for a subset of the nodes. */
  readonly part?: { readonly name: string; readonly measured: readonly number[] };
  /** A horizontal line for a target or a lower bound. Shown only if it is above 0. */
  readonly level?: { readonly name: string; readonly y: number; readonly role: Role };
}

export function declineFigure(decline: DeclineOptions): LinesFigure {
  const { title, caption, step, steps, y, measured, theory, theoryName, part, level } = decline;
  // We need at least two points to draw the theoretical curve.
  const isKnown = theory.filter((value) => value !== undefined).length > 1;
  return {
    kind: 'lines',
    title,
    caption,
    x: { name: step, counted: true },
    y: { ...y, logarithmic: true },
    series: [
      { name: 'measured', role: 'correct', points: pointsOf(measured, steps) },
      ...(part === undefined
        ? []
        : [{ name: part.name, role: 'chosen', points: pointsOf(part.measured, steps) } as const]),
      ...(isKnown
        ? [{ name: theoryName, role: 'bound', points: pointsOf(theory, steps) } as const]
        : []),
    ],
    ...(level !== undefined && level.y > 0 ? { levels: [level] } : {}),
  };
}

/** Drops all trailing zeros except the first. A logarithmic axis can't show zero, so zero is drawn below the axis. */
function pointsOf(
  values: readonly (number | undefined)[],
  steps?: readonly number[],
): Series['points'] {
  const last = values.findLastIndex((value) => value !== 0);
  return values
    .slice(0, last + 2)
    .map((value, step) => [
      steps?.[step] ?? step,
      value !== undefined && Number.isFinite(value) ? value : null,
    ]);
}
