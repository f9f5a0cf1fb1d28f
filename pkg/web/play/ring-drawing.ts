/** Draws one frame of a run: the nodes in a circle with their values, and the messages between them. */
import type { Stage, StageNode } from '../../lab/play/stage.ts';
import { labelSvg, type Drawing } from '../../report/draw/drawing.ts';
import { paint, type Colour } from '../../report/draw/palette.ts';
import { textWidth } from '../../report/draw/text.ts';
import type { MessagesFigure } from '../../report/page.ts';
import {
  circleSvg,
  faultHalosSvg,
  inFlightSvg,
  isDeadAt,
  type PlayerFrame,
  type ScreenPoint,
} from './frame.ts';

/** The maximum number of nodes for which we show values. With more nodes, the circles are too small. */
const LABELLED_MAX = 20;

export function ringDrawing(
  stage: Stage,
  messages: MessagesFigure | undefined,
  size: number,
  frame: PlayerFrame,
): Drawing {
  const { nodes } = stage;
  const count = nodes.length;
  const nodeRadius = count > 40 ? 4 : count > LABELLED_MAX ? 9 : count > 11 ? 17 : 24;
  const hasNames = count <= 40;
  const halfName = hasNames ? Math.max(...nodes.map(({ id }) => textWidth(id)), 0) / 2 : 0;
  // The distance from the edge of a circle to the center of its label.
  const nameOffset = Math.max(11, Math.min(halfName, size / 10) + 5);
  const radius = size / 2 - nodeRadius - nameOffset - Math.max(halfName, 8);
  const positions = nodes.map((_, i): ScreenPoint => {
    const angle = (2 * Math.PI * i) / count;
    return [size / 2 + radius * Math.sin(angle), size / 2 - radius * Math.cos(angle)];
  });
  const body = [
    ...(messages?.bands ?? []).flatMap((band) =>
      faultHalosSvg(band, positions, nodeRadius, frame.atMs),
    ),
    ...(messages === undefined
      ? []
      : inFlightSvg(messages, positions, frame, stage.apart, { clearPx: nodeRadius })),
    ...nodes.map((node, i) => {
      const [x, y] = positions[i] ?? [0, 0];
      const out = (radius + nodeRadius + nameOffset) / Math.max(1, radius);
      const at: ScreenPoint = [
        size / 2 + (x - size / 2) * out,
        size / 2 + (y - size / 2) * out + 4,
      ];
      const name = !hasNames ? '' : labelSvg(node.id, at, { anchor: 'middle' });
      return nodeSvg(node, [x, y], nodeRadius, frame, count <= LABELLED_MAX) + name;
    }),
  ].join('\n');
  return { width: size, height: size, body };
}

function nodeSvg(
  node: StageNode,
  at: ScreenPoint,
  radius: number,
  { atMs, node: chosen, hasFailed }: PlayerFrame,
  isLabelled: boolean,
): string {
  const dead = isDeadAt(node, atMs);
  const held = node.holds.findLast((one) => one.atMs <= atMs);
  const isAbsent = atMs < (node.joinedMs ?? -Infinity);
  const colour: Colour =
    dead || isAbsent ? 'crashed' : node.lies || node.omits ? 'faulty' : 'correct';
  const decided = !dead && !node.lies && node.decidedMs !== undefined && node.decidedMs <= atMs;
  // A node that doesn't have a value yet is drawn hollow.
  const isFull = dead || node.lies || held !== undefined;
  const text = dead ? '✕' : node.lies ? 'Byz' : (held?.text ?? '');
  return [
    ...(chosen === node.id ? [circleSvg(at, radius + 7, 'none', 'chosen', 3)] : []),
    ...(decided ? [circleSvg(at, radius + 2, 'none', hasFailed === true ? 'ink' : 'goal', 4)] : []),
    ...(held?.doubted === true ? [circleSvg(at, radius + 2, 'none', 'suspect', 5)] : []),
    circleSvg(at, radius - 1, paint(isFull ? colour : 'paper'), colour, 2),
    isLabelled
      ? labelSvg(text, [at[0], at[1] + 4.5], {
          anchor: 'middle',
          ink: paint('paper'),
          bold: true,
          size: Math.min(14, (radius * 3) / Math.max(3, text.length) + 1),
        })
      : '',
  ].join('');
}
