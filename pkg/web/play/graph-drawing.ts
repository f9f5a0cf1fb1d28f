/**
 * Draws one frame of gossip on a graph: nodes colored by state, edges, messages, and a legend.
 *
 * Edge directions aren't shown, and a torus's wraparound edges are hidden behind its rows. Runs that use custom code
 * are drawn as a plain circle of nodes instead.
 */
import { formatValueLabel } from '../../lab/play/value-label.ts';
import type { Stage, StageNode } from '../../lab/play/stage.ts';
import { withTooltip, type Drawing } from '../../report/draw/drawing.ts';
import { legendDrawing, type LegendEntry } from '../../report/draw/legend.ts';
import { shapeSvg } from '../../report/draw/styles.ts';
import { paint } from '../../report/draw/palette.ts';
import { px } from '../../report/markup.ts';
import type { MessagesFigure } from '../../report/page.ts';
import type { GraphStage } from './graph-stage.ts';
import {
  circleSvg,
  inFlightSvg,
  faultHalosSvg,
  isDeadAt,
  type PlayerFrame,
  type ScreenPoint,
} from './frame.ts';

/** The maximum number of edges to draw. Any more would blur into a gray disk and slow down drawing. */
const EDGES_MAX = 2000;

const RADIUS_MAX_PX = 14;
const MARGIN_PX = RADIUS_MAX_PX + 12;

/** The style and label for a node state. */
interface NodeStyle {
  readonly text: string;
  readonly fill: string;
  readonly mark?: 'outline' | 'cross';
}

const UNREACHED: NodeStyle = { text: 'not reached', fill: paint('paper') };
const HEARD: NodeStyle = { text: 'reached', fill: paint('correct') };
const STOPPED: NodeStyle = { ...HEARD, text: 'stopped spreading', mark: 'outline' };
const DECIDED: NodeStyle = { text: 'decided', fill: paint('paper'), mark: 'outline' };
const DEAD: NodeStyle = { text: 'crashed', fill: paint('paper'), mark: 'cross' };

export function graphDrawing(
  stage: Stage,
  graph: GraphStage,
  messages: MessagesFigure | undefined,
  size: number,
  frame: PlayerFrame,
): Drawing {
  const side = size - 2 * MARGIN_PX;
  const positions = graph.places.map(([x, y]): ScreenPoint => [
    MARGIN_PX + x * side,
    MARGIN_PX + y * side,
  ]);
  const radius = Math.max(2, Math.min(RADIUS_MAX_PX, 0.3 * graph.gap * side));
  const legend = legendDrawing(legendEntries(graph), size);
  const body = [
    ...(messages?.bands ?? []).flatMap((band) =>
      faultHalosSvg(band, positions, radius, frame.atMs),
    ),
    edgesSvg(graph, positions),
    ...(messages === undefined
      ? []
      : inFlightSvg(messages, positions, frame, stage.apart, {
          dotPx: Math.min(3, radius / 2),
          clearPx: radius,
        })),
    ...stage.nodes.map((node, i) => {
      const at = positions[i] ?? [0, 0];
      const style = nodeStyleOf(node, graph.stopsMs[i] ?? [], graph.inputs, frame.atMs);
      const chosen = frame.node === node.id ? circleSvg(at, radius + 8, 'none', 'chosen', 3) : '';
      return withTooltip(
        `${node.id}: ${style.text}`,
        chosen + nodeSvg(style, at, radius),
        'graph-node',
      );
    }),
    `<g transform="translate(0 ${px(size)})">${legend.body}</g>`,
  ].join('\n');
  return { width: size, height: size + legend.height, body };
}

function nodeStyleOf(
  node: StageNode,
  stopsMs: readonly number[],
  inputs: GraphStage['inputs'],
  atMs: number,
): NodeStyle {
  if (isDeadAt(node, atMs)) return DEAD;
  const held = node.holds.findLast((one) => one.atMs <= atMs);
  if (held === undefined || held.value === null) {
    return inputs === undefined ? UNREACHED : { ...UNREACHED, text: 'no estimate' };
  }
  const stops = stopsMs.filter((stopMs) => stopMs <= atMs).length;
  // In rumor spreading, a node's value is the number of rumors it has received.
  if (inputs === undefined) return stops >= held.value ? STOPPED : HEARD;
  const fill = divergingColour(held.value, inputs);
  return stops > 0
    ? { ...DECIDED, text: `decided ${held.text}`, fill }
    : { text: `estimate ${held.text}`, fill };
}

/** Returns blue below the mean and orange above it. A square-root scale keeps small errors visible. */
function divergingColour(
  value: number,
  { low, mean, high }: NonNullable<GraphStage['inputs']>,
): string {
  const share = low === high ? 0 : Math.abs(value - mean) / Math.max(high - mean, mean - low);
  const percent = Math.round(100 * Math.sqrt(Math.min(1, share)));
  return `color-mix(in srgb, ${paint(value < mean ? 'correct' : 'faulty')} ${percent}%, ${paint('paper')})`;
}

function nodeSvg({ fill, mark }: NodeStyle, at: ScreenPoint, radius: number): string {
  return [
    mark === 'outline'
      ? circleSvg(at, radius * 1.3, paint('paper'), 'ink', Math.max(1, radius / 6))
      : '',
    circleSvg(at, radius, fill, 'soft', 1),
    mark === 'cross' ? shapeSvg('cross', at, radius, 'ink') : '',
  ].join('');
}

function edgesSvg({ edges }: GraphStage, positions: readonly ScreenPoint[]): string {
  if (edges.length > EDGES_MAX) return '';
  const points = positions.map(([x, y]) => `${px(x)} ${px(y)}`);
  const path = edges.map((ends) => `M${ends.map((end) => points[end]).join('L')}`).join('');
  return `<path d="${path}" fill="none" stroke="${paint('soft')}" opacity="0.55"/>`;
}

function legendEntries({ inputs, edges }: GraphStage): readonly LegendEntry[] {
  const styles =
    inputs === undefined
      ? [UNREACHED, HEARD, STOPPED]
      : [
          ...(['low', 'mean', 'high'] as const).map((name) => ({
            text: `${name} ${formatValueLabel(inputs[name], inputs.high - inputs.low)}`,
            fill: divergingColour(inputs[name], inputs),
          })),
          DECIDED,
        ];
  return [
    ...[...styles, DEAD].map((style): LegendEntry => ({
      text: style.text,
      swatch: (x, y) => nodeSvg(style, [x + 16, y], 6),
    })),
    { text: 'message', swatch: (x, y) => shapeSvg('dot', [x + 16, y], 3, 'message') },
    { text: 'current step', swatch: (x, y) => circleSvg([x + 16, y], 6, 'none', 'chosen', 2) },
    ...(edges.length > EDGES_MAX ? [{ text: 'too many edges to draw', swatch: () => '' }] : []),
  ];
}
