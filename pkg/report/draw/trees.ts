/** Draws a rumor's propagation tree, with one row per node, in the order in which the nodes received the rumor. */
import { px } from '../markup.ts';
import type { TreesFigure } from '../page.ts';
import { X_AXIS_PX, xAxisSvg } from './axes.ts';
import { labelSvg, withTooltip, type Drawing } from './drawing.ts';
import { shapeSvg } from './styles.ts';
import { paint } from './palette.ts';
import { linearScale } from './scale.ts';
import { textWidth, timeText, timeUnit } from './text.ts';
import { joinWords, shortList } from '../../core/wording.ts';

const ROW_MAX_PX = 19;
/** Rows get labels only if they are at least this tall. */
const LABELLED_ROW_PX = 12;
const HEIGHT_MAX_PX = 1000;

const INK = paint('ink');

export function treesDrawing(figure: TreesFigure, width: number): Drawing {
  const { nodes, trees, chosen } = figure;
  const crashed = new Set(figure.crashed);
  const tree = trees[chosen] ?? trees[0];
  if (tree === undefined) return { width, height: 0, body: '' };
  const { root, edges } = tree;
  const rows = [{ node: root, from: root, afterMs: 0 }].concat(
    edges.map(([node, from, afterMs]) => ({ node, from, afterMs })),
  );
  const rowPx = Math.min(ROW_MAX_PX, HEIGHT_MAX_PX / rows.length);
  const hasLabels = rowPx >= LABELLED_ROW_PX;
  const nameOf = (node: number): string => nodes[node] ?? '';
  const labelOf = (node: number): string => nameOf(node) + (crashed.has(node) ? ' (crashed)' : '');
  const namePx = hasLabels ? 14 + Math.max(...rows.map(({ node }) => textWidth(labelOf(node)))) : 8;
  const last = Math.max(rows.at(-1)?.afterMs ?? 0, 1e-3);
  const box = { left: 14, right: width - namePx, top: 4, bottom: 4 + rowPx * rows.length };
  const x = linearScale([0, last], [box.left, box.right]);
  const unit = timeUnit(last);
  const positions = new Map(
    rows.map(({ node, afterMs }, row) => [node, [x(afterMs), 4 + rowPx * (row + 0.5)] as const]),
  );
  const notes = [false, true].flatMap((isDown) => {
    const ids = nodes.filter((_, node) => !positions.has(node) && crashed.has(node) === isDown);
    const text = `${isDown ? 'crashed first' : '✕ never reached'}: ${listText(ids, width < 560 ? 3 : 10)}`;
    return ids.length === 0 ? [] : { text, ink: isDown ? INK : paint('faulty') };
  });
  const links = rows.slice(1).map(({ node, from }) => {
    const [start, end] = [positions.get(from), positions.get(node)];
    if (start === undefined || end === undefined) return '';
    return `M${px(start[0])} ${px(start[1])}V${px(end[1])}H${px(end[0])}`;
  });
  const below = box.bottom + X_AXIS_PX;
  const body = [
    xAxisSvg(x, box, { name: 'time since the rumor started', unit: 'ms' }, true),
    `<path d="${links.join('')}" fill="none" stroke="${paint('message')}" stroke-width="1.5"/>`,
    ...rows.map(({ node, from, afterMs }, row) => {
      const at = positions.get(node) ?? [0, 0];
      const text =
        row === 0
          ? `${nameOf(node)} started the rumor`
          : `${nameOf(node)} received the rumor from ${nameOf(from)} after ${timeText(afterMs, unit)}`;
      const shape = row === 0 ? 'diamond' : crashed.has(node) ? 'cross' : 'dot';
      const name = hasLabels ? labelSvg(labelOf(node), [at[0] + 9, at[1] + 4], { ink: INK }) : '';
      const size = Math.min(row === 0 ? 6 : 4.5, Math.max(1.5, rowPx / 3));
      return withTooltip(text, shapeSvg(shape, at, size, row === 0 ? 'chosen' : 'correct') + name);
    }),
    ...notes.map(({ text, ink }, i) =>
      labelSvg(text, [8, below + 12 + 20 * i], { ink, bold: true }),
    ),
  ].join('\n');
  return { width, height: below + 20 * notes.length, body };
}

/** Formats a list such as `n1, n2, and n3`, truncating it if it has more than `max` names. */
function listText(names: readonly string[], max: number): string {
  return names.length > max ? shortList(names, max, max) : joinWords(names);
}
