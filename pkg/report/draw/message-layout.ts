/** Computes which messages in a diagram are visible and where their lines go. Used for drawing and hit testing. */
import type { MessageColumns, MessagesFigure } from '../page.ts';
import type { Rectangle } from './drawing.ts';
import { memoizeWeakly } from '../../core/memoize.ts';
import { linearScale, type Scale } from './scale.ts';
import { textWidth } from './text.ts';

/** The visible time range of a message diagram, and its filters. */
export interface MessageViewport {
  readonly fromMs: number;
  readonly untilMs: number;
  /** Only shows messages to or from this node (an index into `nodes`). */
  readonly node?: number | undefined;
  /** Only shows messages of this kind. */
  readonly kind?: string | undefined;
  /** Only shows messages that were never delivered. */
  readonly onlyLost?: boolean | undefined;
  /** Only shows messages sent up to this time, and draws the time cursor there. */
  readonly nowMs?: number | undefined;
}

export interface MessageLine {
  /** An index into `MessageColumns`. */
  readonly message: number;
  readonly from: readonly [x: number, y: number];
  readonly to: readonly [x: number, y: number];
  /** Whether the end of the line is visible. If so, it can get an arrowhead (or a cross, for a dropped message). */
  readonly isEndVisible: boolean;
}

export interface MessageLayout {
  readonly box: Rectangle;
  readonly x: Scale;
  readonly rowPx: number;
  readonly lines: readonly MessageLine[];
  /** The number of messages in view. `lines` might contain only a sample of them. */
  readonly inView: number;
}

/**
 * Limits the number of lines, because too many lines blur together and are slow to draw. Significant and dropped
 * messages share one limit of this size, and all other messages share another.
 */
const LINES_MAX = 2500;

const ROWS_PX = { wide: 440, narrow: 340 } as const;
const ROW_MAX_PX = 54;
const ROW_MIN_PX = 2;
const HEIGHT_MAX_PX = 1100;

/** The line for an undelivered message stops at this fraction of the way to the recipient. */
const LOST_AT = 0.55;

export function layOutMessages(
  figure: MessagesFigure,
  width: number,
  view: MessageViewport,
): MessageLayout {
  const { nodes, messages } = figure;
  const { box, rowPx } = diagramFrameOf(figure, width);
  const x = linearScale([view.fromMs, view.untilMs], [box.left, box.right]);
  const y = (node: number): number => rowPx * (node + 0.5);
  const latency = meanLatencyMs(figure);
  const visible = messagesInView(figure, view);
  const strong = visible.filter((i) => isSignificant(figure, i));
  const others = visible.filter((i) => !isSignificant(figure, i));
  const lines = [...downsample(others), ...downsample(strong)].flatMap(
    (message): readonly MessageLine[] => {
      const from = messages.from[message] ?? 0;
      const to = messages.to[message] ?? 0;
      const sent = messages.sentMs[message] ?? 0;
      const received = messages.receivedMs[message] ?? undefined;
      const share = received === undefined ? LOST_AT : 1;
      const start = [x(sent), y(from)] as const;
      const end = [
        x(received ?? sent + latency * LOST_AT),
        y(from) + (y(to) - y(from)) * share,
      ] as const;
      return clipLine(start, end, box).map((line) => ({ message, ...line }));
    },
  );
  return { box, x, rowPx: nodes.length === 0 ? 0 : rowPx, lines, inView: visible.length };
}

/** Returns the indices of the messages that are in the view's time range and pass its filters. */
export function messagesInView(figure: MessagesFigure, view: MessageViewport): readonly number[] {
  const { messages } = figure;
  const [latency, kinds] = [meanLatencyMs(figure), kindsOf(messages)];
  const visible: number[] = [];
  for (const [i, sent] of messages.sentMs.entries()) {
    if (sent > view.untilMs || sent > (view.nowMs ?? Infinity)) break;
    if ((messages.receivedMs[i] ?? sent + latency) < view.fromMs) continue;
    if (matchesFilter(figure, view, kinds, i)) visible.push(i);
  }
  return visible;
}

/** Returns the plot rectangle and the row height. Neither depends on the viewport. */
export function diagramFrameOf(
  { nodes }: MessagesFigure,
  width: number,
): { readonly box: Rectangle; readonly rowPx: number } {
  const budget = width < 560 ? ROWS_PX.narrow : ROWS_PX.wide;
  const count = Math.max(1, nodes.length);
  const wanted = Math.min(ROW_MAX_PX, Math.max(14, budget / count));
  const rowPx = Math.max(ROW_MIN_PX, Math.min(wanted, HEIGHT_MAX_PX / count));
  const names = nodes.map(({ id, role }) => textWidth(role === 'faulty' ? `${id}◆ ` : id));
  const left = Math.min(Math.max(16, ...names), width / 5) + 14;
  return { box: { left, right: width - 18, top: 0, bottom: rowPx * count }, rowPx };
}

/** Returns a message's kind, which is the first word of its text. */
export function kindOfMessageText(text: string): string {
  return text.split(' ', 1)[0] ?? text;
}

/** The kind of each entry of `texts`. */
const kindsOf = memoizeWeakly(({ texts }: MessageColumns) => texts.map(kindOfMessageText));

/** Returns the mean latency. We use it to choose a slope for undelivered messages, which have no arrival time. */
const meanLatencyMs = memoizeWeakly(({ messages, endMs }: MessagesFigure): number => {
  let [sum, count] = [0, 0];
  for (const [i, received] of messages.receivedMs.entries()) {
    if (received === null) continue;
    sum += received - (messages.sentMs[i] ?? received);
    count += 1;
  }
  return count === 0 ? endMs / 50 : sum / count;
});

function matchesFilter(
  { messages }: MessagesFigure,
  { node, kind, onlyLost }: MessageViewport,
  kinds: readonly string[],
  i: number,
): boolean {
  if (node !== undefined && messages.from[i] !== node && messages.to[i] !== node) return false;
  if (kind !== undefined && kinds[messages.text[i] ?? 0] !== kind) return false;
  return onlyLost !== true || messages.fate[i] !== 'received';
}

/** Samples at most `LINES_MAX` messages, evenly spaced in send order. */
function downsample(messages: readonly number[]): readonly number[] {
  const step = Math.ceil(messages.length / LINES_MAX);
  return messages.filter((_, index) => index % step === 0);
}

function isSignificant({ messages }: MessagesFigure, i: number): boolean {
  return messages.matters[i] === true || messages.fate[i] === 'dropped';
}

/** Clips a line to the left and right edges of the box. Returns an empty list if it's entirely outside. */
function clipLine(
  start: readonly [number, number],
  end: readonly [number, number],
  { left, right }: Rectangle,
): readonly Omit<MessageLine, 'message'>[] {
  const [x1, y1] = start;
  const [x2, y2] = end;
  if (x2 < left || x1 > right) return [];
  const at = (x: number): readonly [number, number] => [
    x,
    x2 === x1 ? y1 : y1 + ((y2 - y1) * (x - x1)) / (x2 - x1),
  ];
  return [
    {
      from: x1 < left ? at(left) : start,
      to: x2 > right ? at(right) : end,
      isEndVisible: x2 <= right,
    },
  ];
}

/** Reads a numeric field from a message's label, which has the form `KIND NAME VALUE, NAME VALUE`. */
export function numberInMessageText(text: string, name: string): number | undefined {
  const fields = text.slice(kindOfMessageText(text).length + 1).split(', ');
  const value = Number(fields.find((field) => field.startsWith(`${name} `))?.slice(name.length));
  return Number.isNaN(value) ? undefined : value;
}
