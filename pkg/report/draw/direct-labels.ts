/** Direct labels show each curve's name next to its end, so the chart doesn't need a legend. */
import { px } from '../markup.ts';
import type { Series } from '../page.ts';
import { labelSvg, type Rectangle } from './drawing.ts';
import { roleStyleOf } from './styles.ts';
import { paint } from './palette.ts';
import { domainLength, type Scale } from './scale.ts';
import { numberText, textWidth } from './text.ts';

/** With more curves than this, labels would clutter the chart. */
export const DIRECT_LABELS_MAX = 14;
const GAP_PX = 16;
/** How far a label can be from its curve. A leader line connects the two. */
const MOVE_PX_MAX = 2 * GAP_PX;
/** How much wider bold text is than regular text. */
const BOLD_WIDTH_FACTOR = 1.14;
/** If the labels need more than this fraction of the chart's width, we use a legend instead. */
const WIDTH_SHARE_MAX = 0.24;

interface DirectLabel {
  readonly text: string;
  readonly ink: string;
  readonly at: number;
  /** The y position of the curve's end, which differs from `at` if the label had to move. */
  readonly wanted: number;
  /** The x value where the curve ends. */
  readonly end: number;
}

interface DirectLabels {
  readonly side: 'left' | 'right';
  readonly width: number;
  readonly labels: readonly DirectLabel[];
}

interface DirectLabelOptions {
  readonly width: number;
  /** Whether a label on the left also shows the first value of its curve. */
  readonly withValues: boolean;
  /** The values of the reference lines, which have labels of their own. */
  readonly levels: readonly number[];
}

/**
 * Places the labels on whichever side requires the least movement to avoid overlaps.
 * @returns undefined if there are no curves, there are too many, or the labels don't fit.
 */
export function placeDirectLabels(
  series: readonly Series[],
  y: Scale,
  { width, withValues, levels }: DirectLabelOptions,
): DirectLabels | undefined {
  if (series.length === 0 || series.length > DIRECT_LABELS_MAX) return undefined;
  const [bottom, top] = y.pixels;
  const resolution = domainLength(y);
  const sides = (['right', 'left'] as const).map((side) => {
    const ends = series.flatMap((one) => {
      const { name, role, variant, stepped, points } = one;
      const known = points.filter(([, value]) => value !== null && Number.isFinite(y(value)));
      const [end, value] = (side === 'left' ? known[0] : known.at(-1)) ?? [];
      if (end === undefined || typeof value !== 'number') return [];
      const isInput = withValues && side === 'left' && stepped !== true && role !== 'compared';
      const text = isInput ? `${name}  ${numberText(value, resolution)}` : name;
      const ink = paint(role === 'correct' ? 'ink' : roleStyleOf(role, variant).colour);
      return [{ text, ink, end, wanted: y(value) }];
    });
    const wanted = ends.map((end) => end.wanted);
    const placed = separateLabels(wanted, GAP_PX, [top, bottom]);
    return {
      side,
      width: Math.max(0, ...ends.map(({ text }) => BOLD_WIDTH_FACTOR * textWidth(text))),
      moved: placed.reduce((sum, at, i) => sum + Math.abs(at - (wanted[i] ?? at)), 0),
      labels: ends.map((end, i): DirectLabel => ({ ...end, at: placed[i] ?? 0 })),
    };
  });
  // Plots that compare settings keep the y-axis on the left, so their labels must go on the right.
  const isComparison = series.some(({ role }) => role === 'compared');
  const startTogether = new Set(sides[1]?.labels.map(({ end }) => end)).size <= 1;
  const [best] = sides
    .filter(({ side }) => side === 'right' || (startTogether && !isComparison))
    .toSorted((a, b) => a.moved - b.moved);
  if (best === undefined || best.width > WIDTH_SHARE_MAX * width) return undefined;
  // Don't use direct labels if they had to move far, because they could end up next to the wrong curves.
  if (isComparison && best.moved > GAP_PX) return undefined;
  if (best.labels.some(({ at, wanted }) => Math.abs(at - wanted) > MOVE_PX_MAX)) return undefined;
  // The label of a curve that ends early is inside the plot, where it could cover other curves and labels.
  const last = Math.max(...best.labels.map(({ end }) => end));
  const isInTheWay = ({ end, at }: DirectLabel): boolean =>
    end < last && (isComparison || levels.some((level) => Math.abs(y(level) - at) < 2 * GAP_PX));
  return best.labels.some(isInTheWay) ? undefined : best;
}

export function directLabelsSvg(
  { side, labels }: DirectLabels,
  x: Scale,
  { left }: Rectangle,
): string {
  return labels
    .map(({ text, ink, at, wanted, end }) => {
      const [from, sign] = side === 'left' ? [left, -1] : [x(end), 1];
      const style = side === 'left' ? ({ anchor: 'end' } as const) : ({ halo: true } as const);
      const leader = `<path d="M${px(from + sign)} ${px(wanted)}L${px(from + 8 * sign)} ${px(at)}" stroke="${paint('soft')}" stroke-width="0.7"/>`;
      return (
        (Math.abs(at - wanted) > 4 ? leader : '') +
        labelSvg(text, [from + 10 * sign, at + 4], { ...style, ink, bold: true })
      );
    })
    .join('');
}

/**
 * Moves labels until they're at least `gap` apart, keeping them within the given bounds if they fit.
 * @param wanted The preferred positions, in any order.
 * @returns the final positions, in the same order.
 */
export function separateLabels(
  wanted: readonly number[],
  gap: number,
  [low, high]: readonly [low: number, high: number],
): readonly number[] {
  const order = wanted.map((at, index) => ({ at, index })).toSorted((a, b) => a.at - b.at);
  let free = low;
  for (const label of order) {
    label.at = Math.max(free, label.at);
    free = label.at + gap;
  }
  let last = high;
  for (const label of order.toReversed()) {
    label.at = Math.min(last, label.at);
    last = label.at - gap;
  }
  return order.toSorted((a, b) => a.index - b.index).map(({ at }) => at);
}
