/** Formats the last steps before a failure, and the resulting node states, for the terminal. */
import { stripVTControlCharacters } from 'node:util';
import { ellipsize } from '../../core/wording.ts';
import { ALWAYS_SHOWN, type Figure, type Page, type SequenceStep } from '../../report/page.ts';
import { isStateTable, STATE_CELL_CHARS } from '../../experiment/view/state-table.ts';
import { hangingIndent, truncate } from '../../experiment/view/text.ts';
import { printableData } from './printable.ts';
import { fittedTable } from './table.ts';

const LINE_CHARS_MAX = 200;

/** On a terminal, a failure's whole output should take at most this many rows, but it always has a few steps. */
const [OUTPUT_ROWS_MAX, STEPS_MIN] = [45, 3];

/** The rows that the progress lines, this section's title, and the path of the report take. */
const OTHER_ROWS = 5;

interface Screen {
  /** The terminal's width. Undefined for a file or a pipe, which gets every step. */
  readonly columns: number | undefined;
  readonly details?: boolean | undefined;
}

/**
 * Returns '' if the page has no steps or states, or can't be built. `tryWriteReport` prints any build errors.
 * @param verdict The text that's printed next.
 */
export async function causeOf(
  page: Promise<Page>,
  { columns, details }: Screen,
  verdict: string,
): Promise<string> {
  const { figures } = await page.catch(() => ({ figures: [] }));
  const diagrams = figures.flatMap((figure: Figure) =>
    figure.kind === 'sequence' && figure.isDetailed !== true ? [figure] : [],
  );
  const [last] = diagrams;
  const states = statesLines(figures, columns);
  if (last === undefined) return states.map((line) => `${line}\n`).join('');
  // Reverse the diagrams to get chronological order, because the page lists the last steps first.
  const steps = printableData(diagrams.toReversed().flatMap((figure) => figure.steps));
  const takenRows = OTHER_ROWS + rowsIn([...states, verdict.trimEnd()], columns);
  const shown =
    columns === undefined || details === true
      ? steps
      : keySteps(steps, OUTPUT_ROWS_MAX - takenRows, columns);
  const more = shown.length < steps.length ? ' (the report has more steps)' : '';
  return ['', `${last.title}${more}:`, ...stepLines(shown, columns), ...states, ''].join('\n');
}

/** Leaves out the least important steps until the rest fit. The faults and a few requests always stay. */
function keySteps(
  steps: readonly SequenceStep[],
  rowsMax: number,
  columns: number,
): readonly SequenceStep[] {
  const fits = (some: readonly SequenceStep[]): boolean =>
    stepLines(some, columns).length <= rowsMax;
  if (fits(steps)) return steps;
  let kept = steps.filter(
    ({ role, rank }) => role === 'fault' || role === 'violation' || rank === ALWAYS_SHOWN,
  );
  const ranked = steps
    .filter(({ role, rank }) => role === 'step' && rank !== ALWAYS_SHOWN)
    .toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
  for (const [place, next] of ranked.entries()) {
    const before = new Set(kept);
    const longer = steps.filter((step) => step === next || before.has(step));
    if (place >= STEPS_MIN && !fits(longer)) break;
    kept = longer;
  }
  return kept;
}

function rowsIn(texts: readonly string[], columns = Infinity): number {
  const lines = stripVTControlCharacters(texts.join('\n')).split('\n');
  return lines.reduce((rows, { length }) => rows + Math.max(1, Math.ceil(length / columns)), 0);
}

/** On a terminal, a violation gets only one row, because the verdict repeats it. */
export function stepLines(steps: readonly SequenceStep[], columns = Infinity): readonly string[] {
  const width = 2 + Math.max(3, ...steps.map(({ when }) => when.length));
  const wrapped = (title: string, text: string): readonly string[] =>
    columns === Infinity ? [title + text] : hangingIndent(title, text, columns - 1);
  return steps.flatMap(({ role, when, event, changes, effects }) => [
    ...wrapped(
      `${when.padStart(width)}  `,
      role === 'violation' ? ellipsize(event, columns - width - 3) : event,
    ),
    ...[...changes, ...effects].flatMap((line) =>
      wrapped(
        ' '.repeat(width + 4),
        truncate(line, Math.min(LINE_CHARS_MAX, 2 * (columns - width - 12))),
      ),
    ),
  ]);
}

/** Formats the state table that follows a sequence diagram, if there is one. */
export function statesLines(
  figures: readonly Figure[],
  columns: number | undefined,
): readonly string[] {
  const table = figures.find(isStateTable);
  if (table === undefined) return [];
  const { title, columns: head, rows } = printableData(table);
  const cellChars = head.length > 2 ? STATE_CELL_CHARS : LINE_CHARS_MAX;
  const cells = rows.map((row) => row.map((cell) => truncate(String(cell), cellChars)));
  const byField = fittedTable(head, cells, 1, columns, false);
  // If the nodes don't fit side by side, a row for each one may be shorter.
  const [fields = [], ...nodes] = head.map((name, i) => [
    name,
    ...cells.map((row) => row[i] ?? ''),
  ]);
  const byNode = fittedTable(fields, nodes, 1, columns, false);
  const isTurned = rowsIn([byField]) > cells.length + 1 && rowsIn([byNode]) < rowsIn([byField]);
  return ['', `${title}:`, isTurned ? byNode : byField];
}
