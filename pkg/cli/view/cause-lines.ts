/** Formats the last steps before a failure, and the resulting node states, for the terminal. */
import type { Figure, Page, SequenceStep } from '../../report/page.ts';
import { STATE_CELL_CHARS } from '../../experiment/view/state-table.ts';
import { truncate } from '../../experiment/view/text.ts';
import { printableData } from './printable.ts';
import { fittedTable } from './table.ts';

const LINE_CHARS_MAX = 200;

/** Returns '' if the page has no sequence diagram or can't be built. `tryWriteReport` prints any build errors. */
export async function causeOf(page: Promise<Page>, columns: number | undefined): Promise<string> {
  const { figures } = await page.catch(() => ({ figures: [] }));
  const diagrams = figures.flatMap((figure: Figure) =>
    figure.kind === 'sequence' && figure.isDetailed !== true ? [figure] : [],
  );
  const [last] = diagrams;
  if (last === undefined) return '';
  // Reverse the diagrams to get chronological order, because the page lists the last steps first.
  const steps = printableData(diagrams.toReversed().flatMap((figure) => figure.steps));
  return ['', `${last.title}:`, ...stepLines(steps), ...statesLines(figures, columns), ''].join(
    '\n',
  );
}

export function stepLines(steps: readonly SequenceStep[]): readonly string[] {
  const width = 2 + Math.max(3, ...steps.map(({ when }) => when.length));
  return steps.flatMap(({ when, event, changes, effects }) => [
    `${when.padStart(width)}  ${event}`,
    ...[...changes, ...effects].map(
      (line) => `${' '.repeat(width + 4)}${truncate(line, LINE_CHARS_MAX)}`,
    ),
  ]);
}

/** Formats the state table that follows a sequence diagram, if there is one. */
export function statesLines(
  figures: readonly Figure[],
  columns: number | undefined,
): readonly string[] {
  const table = figures.find((figure) => figure.kind === 'table' && figure.columns[0] === 'state');
  if (table?.kind !== 'table') return [];
  const { title, columns: head, rows } = printableData(table);
  const cells = rows.map((row) => row.map((cell) => truncate(String(cell), STATE_CELL_CHARS)));
  return ['', `${title}:`, fittedTable(head, cells, 1, columns)];
}
