/** Draws a small graph, with the state of each node at the end of the run. */
import { px } from '../markup.ts';
import type { GraphFigure } from '../page.ts';
import { labelSvg, withTooltip, type Drawing } from './drawing.ts';
import { legendDrawing, type LegendEntry } from './legend.ts';
import { paint } from './palette.ts';
import { roleStyleOf, shapeSvg } from './styles.ts';
import { textWidth } from './text.ts';

const SIDE_MAX_PX = 560;
const MARGIN_PX = 24;
const NAME_PX = 11;
/** With more nodes than this, node names only appear in tooltips. */
const NAMED_MAX = 40;

export function graphFigureDrawing(figure: GraphFigure, width: number): Drawing {
  const { nodes, states, edges, used, gap } = figure;
  const hasNames = nodes.length <= NAMED_MAX;
  const namePx = hasNames ? Math.max(...nodes.map(({ id }) => textWidth(id, NAME_PX))) : 0;
  const left = Math.max(MARGIN_PX, Math.min(namePx / 2, width / 5));
  const side = Math.min(SIDE_MAX_PX, width - 2 * left);
  const top = Math.min(...nodes.map(({ at }) => at[1]));
  const places = nodes.map(
    ({ at }) => [left + at[0] * side, MARGIN_PX + (at[1] - top) * side] as const,
  );
  const bottom = Math.max(...places.map(([, y]) => y)) + MARGIN_PX;
  const radius = Math.max(3, Math.min(7, 0.3 * gap * side));
  const path = (lines: GraphFigure['edges']): string =>
    lines.map((ends) => `M${ends.map((end) => places[end]?.map(px).join(' ')).join('L')}`).join('');
  const legend = legendDrawing(
    states
      .filter((_, index) => nodes.some(({ state }) => state === index))
      .map(({ text, shape, role }): LegendEntry => ({
        text,
        swatch: (x, y) => shapeSvg(shape, [x + 14, y], 5, roleStyleOf(role).colour),
      })),
    width,
  );
  const body = [
    `<path d="${path(edges)}" fill="none" stroke="${paint('line')}"/>`,
    `<path d="${path(used)}" fill="none" stroke="${paint('correct')}" stroke-width="2"/>`,
    ...nodes.map(({ id, state }, i) => {
      const [x, y] = places[i] ?? [0, 0];
      const { text = '', shape = 'dot', role = 'correct' } = states[state] ?? {};
      const size = shape === 'diamond' ? 1.4 * radius : radius;
      const style = { anchor: 'middle', size: NAME_PX, halo: true, ink: paint('ink') } as const;
      const name = hasNames ? labelSvg(id, [x, y - size - 3], style) : '';
      return withTooltip(
        `${id}: ${text}`,
        name + shapeSvg(shape, [x, y], size, roleStyleOf(role).colour),
      );
    }),
    `<g transform="translate(0 ${px(bottom)})">${legend.body}</g>`,
  ].join('\n');
  return { width, height: bottom + legend.height, body };
}
