/** Plots values by round on a logarithmic scale. */
import { figureFile } from '../../../pkg/report/draw/figure.ts';
import type { Series } from '../../../pkg/report/page.ts';

export interface Curve {
  readonly name: string;
  /** One value per round, starting at round 0. Zeros are omitted because a logarithmic scale can't show them. */
  readonly values: readonly number[];
}

export interface Frame {
  readonly title: string;
  readonly yLabel: string;
}

export function curvesSvg({ title, yLabel }: Frame, curves: readonly Curve[]): string {
  return figureFile({
    kind: 'lines',
    title,
    caption: '',
    x: { name: 'Round', counted: true },
    y: { name: yLabel, logarithmic: true },
    series: curves.map(({ name, values }, variant): Series => {
      const points = values.map((value, round) => [round, value] as const);
      return {
        name,
        role: 'compared',
        variant,
        points: points.filter(([, value]) => value > 0),
      };
    }),
  });
}
