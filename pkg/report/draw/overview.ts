/** Draws the overview strip of a message diagram: a histogram of message counts, the faults, and the visible range. */
import { px } from '../markup.ts';
import type { MessageColumns, MessagesFigure } from '../page.ts';
import type { Drawing } from './drawing.ts';
import { BAND_OPACITY } from './legend.ts';
import { paint } from './palette.ts';
import { linearScale } from './scale.ts';
import { diagramFrameOf, type MessageViewport } from './message-layout.ts';

const HEIGHT_PX = 44;
const BAR_PX = 2;
const LANES = 3;
const LANE_PX = 12;

export function overviewDrawing(
  figure: MessagesFigure,
  width: number,
  { fromMs, untilMs }: MessageViewport,
): Drawing {
  const { messages, bands, endMs } = figure;
  const { left, right } = diagramFrameOf(figure, width).box;
  const x = linearScale([0, Math.max(endMs, 1e-3)], [left, right]);
  const counts = sendHistogram(messages, Math.ceil((right - left) / BAR_PX), endMs);
  const most = Math.max(1, ...counts);
  const bars = counts.flatMap((count, bar) => {
    // Scale by the square root, so that a bar for one message is still visible next to a bar for thousands.
    const height = Math.max(1.5, (HEIGHT_PX - 10) * Math.sqrt(count / most));
    return count === 0 ? [] : [`M${px(left + bar * BAR_PX)} ${HEIGHT_PX - 4}v${px(-height)}`];
  });
  const body = [
    ...bands.map(({ from, until, role }, i) => {
      const size = Math.max(2, x(until) - x(from));
      return `<rect x="${px(x(from))}" y="${2 + (i % LANES) * LANE_PX}" width="${px(size)}" height="${LANE_PX - 1}" fill="${paint(role)}" opacity="${BAND_OPACITY}"/>`;
    }),
    `<path d="${bars.join('')}" stroke="${paint('message')}" stroke-width="${BAR_PX - 0.4}"/>`,
    `<rect x="${px(x(fromMs))}" y="1" width="${px(Math.max(5, x(untilMs) - x(fromMs)))}" height="${HEIGHT_PX - 3}" fill="none" stroke="${paint('ink')}" stroke-width="1.8" rx="2"/>`,
  ].join('\n');
  return { width, height: HEIGHT_PX, body };
}

/** The number of messages sent in each of `bins` equal intervals of the run. */
function sendHistogram({ sentMs }: MessageColumns, bins: number, endMs: number): readonly number[] {
  const counts = Array.from({ length: bins }, () => 0);
  for (const sent of sentMs) {
    const bin = Math.min(bins - 1, Math.floor((sent / endMs) * bins));
    counts[bin] = (counts[bin] ?? 0) + 1;
  }
  return counts;
}
