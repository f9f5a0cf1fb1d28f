/** Wording and layout that several experiment kinds share when they describe a run's outcome. */
import { count } from '../core/wording.ts';
import { hangingIndent } from '../experiment/view/text.ts';

/** The maximum number of nodes to list individually. */
export const NODES_SHOWN = 16;

/** The suffix for a node's summary line. */
export const FATE_LABELS = {
  correct: '',
  crashed: ' (crashed)',
  byzantine: ' (Byzantine)',
} as const;

export type TitledText = readonly [title: string, text: string];

/** Lays out the rows in two columns, with labels on the left and wrapped text on the right. */
export function titledLines(rows: readonly TitledText[], width: number): string[] {
  return rows.flatMap(([title, text]) => hangingIndent(`  ${title.padEnd(8)}  `, text, width));
}

/** Formats a node count as `All 5 nodes` or `3 of 5 nodes`. */
export function shareOf(some: number, nodes: number): string {
  return `${some === nodes && nodes > 1 ? 'All' : `${some} of`} ${count(nodes, 'node')}`;
}
