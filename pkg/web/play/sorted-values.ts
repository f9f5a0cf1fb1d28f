/** Shows how a node processes the first round's values: it sorts them, drops the extremes, and averages the rest. */
import type { PlayScene } from '../../lab/play/scene.ts';
import { formatValueLabel } from '../../lab/play/value-label.ts';
import { numberInMessageText } from '../../report/draw/message-layout.ts';

export interface SortedValues {
  readonly node: string;
  readonly values: readonly {
    readonly text: string;
    readonly isLie: boolean;
    readonly isDropped: boolean;
  }[];
  /** The node's value at the start of the second round. */
  readonly next: string;
}

/** @param dropped How many values the node drops at each end. */
export function sortedValues(
  { stage, page }: Pick<PlayScene, 'stage' | 'page'>,
  node: string,
  dropped: number,
): SortedValues {
  const place = stage.nodes.findIndex(({ id }) => id === node);
  const [input, next] = stage.nodes[place]?.holds ?? [];
  const messages = page.figures.find((figure) => figure.kind === 'messages')?.messages;
  const received = (messages?.to ?? []).flatMap((to, i) => {
    const text = messages?.texts[messages.text[i] ?? 0] ?? '';
    const value =
      numberInMessageText(text, 'round') === 0 ? numberInMessageText(text, 'value') : undefined;
    const isLie = stage.nodes[messages?.from[i] ?? 0]?.lies === true;
    return to === place && value !== undefined ? [{ value, isLie }] : [];
  });
  const all = [{ value: input?.value ?? 0, isLie: false }, ...received];
  const highest = Math.max(...all.map(({ value }) => value));
  // When values are equal, put the forged ones closer to the ends of the list.
  const side = ({ value, isLie }: (typeof all)[number]): number =>
    isLie ? (value === highest ? 1 : -1) : 0;
  const values = all
    .toSorted((a, b) => a.value - b.value || side(a) - side(b))
    .map(({ value, isLie }, i) => ({
      text: formatValueLabel(value, stage.apart),
      isLie,
      isDropped: i < dropped || i >= all.length - dropped,
    }));
  return { node, values, next: next?.text ?? '' };
}
