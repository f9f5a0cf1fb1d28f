/** Draws a line chart's marks and their legend. A mark that doesn't fit on the y-axis becomes an arrow at the edge. */
import { groupBy } from '../../core/maps.ts';
import { formatShort } from '../../core/rounding.ts';
import { px } from '../markup.ts';
import type { Mark } from '../page.ts';
import { type PlotArea, clampedY } from './curve.ts';
import { withTooltip } from './drawing.ts';
import type { LegendEntry } from './legend.ts';
import { roleStyleOf, shapeSvg, strokeAttributes } from './styles.ts';

const MARK_PX = 4.5;

/** Returns -1 for a mark above the plot, 1 for a mark below it, and 0 for one that fits. */
function overflowOf({ y }: Mark, plot: PlotArea): number {
  return Math.sign(Math.round(plot.y(y) - clampedY(y, plot)));
}

function symbolSvg(
  { shape, role }: Mark,
  overflow: number,
  [x, y]: readonly [number, number],
): string {
  const { colour } = roleStyleOf(role);
  if (overflow === 0) return shapeSvg(shape, [x, y], MARK_PX, colour);
  const back = -overflow;
  const path = `M${px(x)} ${px(y - 5 * back)}v${11 * back}m-4 ${-6 * back}l4 ${-5 * back}l4 ${5 * back}`;
  return `<path d="${path}" ${strokeAttributes({ colour, width: 1.6 })}/>`;
}

export function markSvg(mark: Mark, plot: PlotArea): string {
  const at = [plot.x(mark.x), clampedY(mark.y, plot)] as const;
  return withTooltip(mark.text, symbolSvg(mark, overflowOf(mark, plot), at));
}

/** Returns one entry per symbol. The entry for an arrow says how far off the scale its marks are. */
export function markLegendEntries(marks: readonly Mark[], plot: PlotArea): readonly LegendEntry[] {
  return [...groupBy(marks, (mark) => `${mark.name} ${overflowOf(mark, plot)}`).values()].map(
    (group) => {
      const [first] = group;
      const overflow = overflowOf(first, plot);
      const values = group.map(({ y }) => y);
      const ends = new Set(
        [Math.min(...values), Math.max(...values)].map((y) => formatShort(y, 3)),
      );
      return {
        swatch: (x, y) => symbolSvg(first, overflow, [x + 14, y]),
        text:
          overflow === 0 ? first.name : `${first.name} off the scale (${[...ends].join(' to ')})`,
      };
    },
  );
}
