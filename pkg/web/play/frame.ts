/** Helpers shared by the ring and graph views for drawing one frame: in-flight messages, faults, and circles. */
import { roundPageMs } from '../../experiment/view/time-axis.ts';
import { formatValueLabel } from '../../lab/play/value-label.ts';
import type { StageNode } from '../../lab/play/stage.ts';
import { labelSvg, withTooltip } from '../../report/draw/drawing.ts';
import { shapeSvg } from '../../report/draw/styles.ts';
import { paint, type Colour } from '../../report/draw/palette.ts';
import { px } from '../../report/markup.ts';
import type { MessagesFigure } from '../../report/page.ts';
import { numberInMessageText } from '../../report/draw/message-layout.ts';

/** The point in the run to draw. */
export interface PlayerFrame {
  readonly atMs: number;
  /** The minimum time that a message stays on screen, in simulated ms. This keeps fast messages visible. */
  readonly minVisibleMs: number;
  /** Set if playback is paused. A message then disappears as soon as it's received. */
  readonly isStill?: boolean;
  /** Set if the run fails, so that the nodes' decisions aren't drawn in the success color. */
  readonly hasFailed?: boolean;
  /** The node to highlight because it's taking the current step. */
  readonly node?: string | undefined;
}

export type ScreenPoint = readonly [x: number, y: number];

/** The maximum number of messages to draw, because more would be a blur. Those flagged `matters` are drawn first. */
const MESSAGES_MAX = 250;

/** Messages are only labeled with their values if there are at most this many nodes. */
const MESSAGE_LABEL_NODES_MAX = 9;

/** How far along its path a message gets before we label it, so that a broadcast's labels don't overlap. */
const LABEL_FROM_SHARE = 0.25;

/**
 * Draws each in-flight message as a marker with a trail back to its sender.
 * @param clearPx The node radius. Messages stay outside the circles so that the nodes don't hide the message labels.
 */
export function inFlightSvg(
  { nodes, messages }: MessagesFigure,
  positions: readonly ScreenPoint[],
  { atMs, minVisibleMs, isStill = false }: PlayerFrame,
  spread: number,
  { dotPx = 4, clearPx = 0 } = {},
): readonly string[] {
  const inFlight: number[] = [];
  for (const [i, sentMs] of messages.sentMs.entries()) {
    if (sentMs > atMs || (isStill && (messages.receivedMs[i] ?? Infinity) <= atMs)) continue;
    const end = Math.max(messages.receivedMs[i] ?? 0, sentMs + minVisibleMs);
    if (atMs <= end) inFlight.push(i);
  }
  const strong = inFlight.filter((i) => messages.matters[i]);
  const visible = [...strong, ...inFlight.filter((i) => !messages.matters[i])].slice(
    0,
    MESSAGES_MAX,
  );
  const meanOf = (axis: 0 | 1): number =>
    positions.reduce((sum, position) => sum + position[axis], 0) / positions.length;
  const middle: ScreenPoint = [meanOf(0), meanOf(1)];
  return visible.toReversed().map((i) => {
    const sentMs = messages.sentMs[i] ?? 0;
    const receivedMs = messages.receivedMs[i] ?? null;
    const end = Math.max(receivedMs ?? 0, sentMs + minVisibleMs);
    // If a message never arrives, animate it only halfway to the receiver.
    const share = ((atMs - sentMs) / (end - sentMs)) * (receivedMs === null ? 0.5 : 1);
    const sender = positions[messages.from[i] ?? 0] ?? [0, 0];
    const receiver = positions[messages.to[i] ?? 0] ?? [0, 0];
    // Keep the whole marker off the nodes, which can have the same color.
    const gapPx = clearPx + dotPx + 4;
    const [from, to] = [towards(sender, receiver, gapPx), towards(receiver, sender, gapPx)];
    const at: ScreenPoint = [
      from[0] + (to[0] - from[0]) * share,
      from[1] + (to[1] - from[1]) * share,
    ];
    const lies = nodes[messages.from[i] ?? 0]?.role === 'faulty';
    const colour: Colour = lies ? 'faulty' : messages.matters[i] === true ? 'correct' : 'message';
    const line = `<path d="M${px(from[0])} ${px(from[1])}L${px(at[0])} ${px(at[1])}" stroke="${paint(colour)}" opacity="0.3"/>`;
    const kind = receivedMs === null ? 'cross' : lies ? 'diamond' : 'dot';
    const marker = line + shapeSvg(kind, at, lies ? 6 : dotPx, colour);
    if (nodes.length > MESSAGE_LABEL_NODES_MAX || share < LABEL_FROM_SHARE) return marker;
    const value = valueLabel(messages.texts[messages.text[i] ?? 0], spread);
    if (value === '') return marker;
    const style = { anchor: 'middle', ink: paint(colour), size: 11, halo: true } as const;
    return marker + labelSvg(value, towards([at[0], at[1] + 4], middle, 18), style);
  });
}

function towards([x, y]: ScreenPoint, goal: ScreenPoint, byPx: number): ScreenPoint {
  const share = Math.min(0.5, byPx / (Math.hypot(goal[0] - x, goal[1] - y) || 1));
  return [x + (goal[0] - x) * share, y + (goal[1] - y) * share];
}

/** Extracts and formats the value from a string such as `value round 2, value 0.44`. Returns '' if there is none. */
function valueLabel(text = '', spread: number): string {
  const value = numberInMessageText(text, 'value');
  return value === undefined ? '' : formatValueLabel(value, spread);
}

/** Draws colored disks behind the nodes that are currently affected by a fault, such as a pause or a partition. */
export function faultHalosSvg(
  { from, until, role, nodes, text }: MessagesFigure['bands'][number],
  positions: readonly ScreenPoint[],
  radius: number,
  atMs: number,
): readonly string[] {
  const shownMs = roundPageMs(atMs);
  if (role === 'dead' || shownMs < from || shownMs > until) return [];
  return nodes.map((node) => {
    const [x, y] = positions[node] ?? [0, 0];
    const disc = `<circle cx="${px(x)}" cy="${px(y)}" r="${px(radius + 12)}" fill="${paint(role)}"/>`;
    return withTooltip(text, disc);
  });
}

export function isDeadAt({ dead }: StageNode, atMs: number): boolean {
  return dead.some(([from, until]) => from <= atMs && atMs < until);
}

export function circleSvg(
  [x, y]: ScreenPoint,
  r: number,
  fill: string,
  stroke: Colour,
  width: number,
): string {
  return `<circle cx="${px(x)}" cy="${px(y)}" r="${px(r)}" fill="${fill}" stroke="${paint(stroke)}" stroke-width="${width}"/>`;
}
