/** Hit testing in the message diagram: finds the message or row under the pointer, and describes a message. */
import { diagramFrameOf, type MessageLine } from '../report/draw/message-layout.ts';
import { numberText, timeText, timeUnit } from '../report/draw/text.ts';
import type { MessagesFigure } from '../report/page.ts';

const HIT_RADIUS_PX = 7;

export function messageLineAt(
  lines: readonly MessageLine[],
  x: number,
  y: number,
): MessageLine | undefined {
  let nearest: MessageLine | undefined;
  let least = HIT_RADIUS_PX;
  for (const line of lines) {
    const distance = distanceTo(line, x, y);
    if (distance >= least) continue;
    least = distance;
    nearest = line;
  }
  return nearest;
}

/** The distance from a point to the line segment. */
function distanceTo({ from, to }: MessageLine, x: number, y: number): number {
  const [dx, dy] = [to[0] - from[0], to[1] - from[1]];
  const along = ((x - from[0]) * dx + (y - from[1]) * dy) / (dx * dx + dy * dy || 1);
  const share = Math.min(1, Math.max(0, along));
  return Math.hypot(x - from[0] - share * dx, y - from[1] - share * dy);
}

/** The index of the node whose row contains `y`. */
export function nodeRowAt(figure: MessagesFigure, width: number, y: number): number | undefined {
  const node = Math.floor(y / diagramFrameOf(figure, width).rowPx);
  return node >= 0 && node < figure.nodes.length ? node : undefined;
}

export function messageTooltip(
  { nodes, messages, endMs }: MessagesFigure,
  message: number,
): string {
  const idOf = (node: number | undefined): string => nodes[node ?? -1]?.id ?? '';
  const sent = messages.sentMs[message] ?? 0;
  const received = messages.receivedMs[message] ?? undefined;
  const unit = timeUnit(endMs);
  const end = {
    received: `took ${numberText((received ?? sent) - sent)} ms`,
    dropped: 'dropped by a fault',
    lost: "lost because a node wasn't running",
    open: 'still in flight when the run ended',
  }[messages.fate[message] ?? 'open'];
  return (
    `${idOf(messages.from[message])} → ${idOf(messages.to[message])}: ` +
    `${messages.texts[messages.text[message] ?? 0] ?? ''}\nSent at ${timeText(sent, unit)}, ${end}`
  );
}
