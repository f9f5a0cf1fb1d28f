/** A figure of a decreasing number beside its theoretical value, on a logarithmic scale. */
import type { Axis, LinesFigure, Role, Series } from '../../report/page.ts';

interface DeclineOptions extends Pick<LinesFigure, 'title' | 'caption'> {
  /** The name of the x axis, which counts from 0: rounds or cycles. */
  readonly step: string;
  readonly y: Axis;
  /** The x value of each entry, if some steps are skipped. Default: the entry's index. */
  readonly steps?: readonly number[];
  /** By step. */
  readonly measured: readonly number[];
  /** By step; undefined where theory says nothing. */
  readonly theory: readonly (number | undefined)[];
  readonly theoryName: string;
  /** A horizontal line for a target or a lower bound. Shown only if it is above 0. */
  readonly level?: { readonly name: string; readonly y: number; readonly role: Role };
}

export function declineFigure(decline: DeclineOptions): LinesFigure {
  const { title, caption, step, steps, y, measured, theory, theoryName, level } = decline;
  // A single point is no curve.
  const isKnown = theory.filter((value) => value !== undefined).length > 1;
  return {
    kind: 'lines',
    title,
    caption,
    x: { name: step, counted: true },
    y: { ...y, logarithmic: true },
    series: [
      { name: 'measured', role: 'correct', points: pointsOf(measured, steps) },
      ...(isKnown
        ? [{ name: theoryName, role: 'bound', points: pointsOf(theory, steps) } as const]
        : []),
    ],
    ...(level !== undefined && level.y > 0 ? { levels: [level] } : {}),
  };
}

/** The curve ends at its first 0, which is drawn below the logarithmic scale. Later values would repeat it. */
function pointsOf(
  values: readonly (number | undefined)[],
  steps?: readonly number[],
): Series['points'] {
  const zero = values.indexOf(0);
  return values
    .slice(0, zero < 0 ? undefined : zero + 1)
    .map((value, step) => [
      steps?.[step] ?? step,
      value !== undefined && Number.isFinite(value) ? value : null,
    ]);
}
