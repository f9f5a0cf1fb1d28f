/** The parts of a run's outcome that several kinds word or lay out alike. */
import { count } from '../core/wording.ts';
import { hangingIndent } from '../experiment/view/text.ts';

/** The most nodes that are listed individually. */
export const NODES_SHOWN = 16;

/** What follows the line about a node. */
export const FATE_LABELS = { correct: '', crashed: ' (crashed)', byzantine: ' (lied)' } as const;

export type TitledText = readonly [title: string, text: string];

/** Puts the titles in one column, and wraps the texts in another. */
export function titledLines(rows: readonly TitledText[], width: number): string[] {
  return rows.flatMap(([title, text]) => hangingIndent(`  ${title.padEnd(8)}  `, text, width));
}

/** `All 5 nodes`, `3 of 5 nodes` */
export function shareOf(some: number, nodes: number): string {
  return `${some === nodes && nodes > 1 ? 'All' : `${some} of`} ${count(nodes, 'node')}`;
}
