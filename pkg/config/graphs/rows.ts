/** Splits the lines of a graph file into cells. */
import { FILE_EDGES_MAX, GraphFileError, tooManyEdges } from './named-graph.ts';
import type { TableRow } from '../tables/table.ts';

export interface Rows {
  /** Without comments and empty lines, and without empty cells at the end. */
  readonly rows: readonly TableRow[];
  /** Without the comment sign. */
  readonly comments: readonly (TableRow & { readonly text: string })[];
  /** Only spaces separate the cells. */
  readonly isSpaced: boolean;
}

const COMMENT = /^(?:[#%]|\/\/)/;
const ARROW = / (?:<?-*>|--) |<?-+>|<>|--/;
/** A name in quotes, or a tuple as NetworkX writes it. */
const ENCLOSED = /"((?:[^"]|"")*)"|\([^()]*\)/g;
const ENCLOSING = /["(]/;
/** The attributes that NetworkX writes, a comment, or a last semicolon. */
const AFTER_CELLS = /[\s,;]\{.*|\s# .*|;$/;
/** NumPy writes 12 as 1.200e+01, and pandas as 12.0. */
const DECIMAL = /^\d+\.(?:0+|\d+e\+\d+)$/;
/** Stands for an enclosed text while its line is split. */
const MARK = '\u{E000}';
const SAMPLE_LINES = 200;

export function splitRows(text: string): Rows {
  const lines = text.split('\n', 2 * FILE_EDGES_MAX + SAMPLE_LINES);
  if (lines.length === 2 * FILE_EDGES_MAX + SAMPLE_LINES) throw tooManyEdges();
  const divider = dividerOf(lines);
  const rows: TableRow[] = [];
  const comments: Rows['comments'][number][] = [];
  for (const [index, content] of lines.entries()) {
    const trimmed = content.trim();
    const line = index + 1;
    if (trimmed === '' || (index === 0 && /^"?sep=.$/.test(trimmed))) continue;
    if (COMMENT.test(trimmed)) {
      const rest = trimmed.replace(/^[#%/]+/, '');
      comments.push({ line, text: rest, cells: cellsOf(rest.trim(), divider) });
    } else {
      const cells = cellsOf(divider === '\t' ? content : trimmed, divider);
      if (cells.length > 0) rows.push({ line, cells });
    }
  }
  return { rows, comments, isSpaced: divider === undefined };
}

/** The sign that most lines have between their cells; undefined for spaces, which names may contain otherwise. */
function dividerOf(lines: readonly string[]): string | RegExp | undefined {
  const sample: string[] = [];
  for (const line of lines) {
    const bare = line.trim().replaceAll(ENCLOSED, MARK).replace(AFTER_CELLS, '');
    if (bare !== '' && !COMMENT.test(bare) && sample.push(bare) === SAMPLE_LINES) break;
  }
  // In `1 2 0,5` the comma is a decimal one.
  if (sample.every((line) => /^n?\d+ +n?\d+\b/.test(line))) return undefined;
  return [ARROW, '\t', ';', ','].find(
    (sign) => 2 * sample.filter((line) => line.split(sign, 2).length > 1).length >= sample.length,
  );
}

function cellsOf(line: string, divider: string | RegExp | undefined): readonly string[] {
  const enclosed: string[] = [];
  const masked = ENCLOSING.test(line)
    ? line.replaceAll(ENCLOSED, (whole, quoted?: string) => {
        enclosed.push(quoted?.replaceAll('""', '"') ?? whole);
        return MARK;
      })
    : line;
  const bare = masked.replace(AFTER_CELLS, '');
  // `a: b, c` and `a: [b, c]` list the neighbours of a.
  const parts = /^[^\s,;]+:(?:\s|$)/.test(bare)
    ? bare.replace(/:(?=\s|$)/, ' ').split(/[\s,;[\]]+/)
    : divider === undefined
      ? bare.split(ARROW).join(' ').trim().split(/\s+/)
      : bare.split(divider);
  const cells = parts.map((part) => {
    const cell = (
      enclosed.length === 0 ? part : part.replaceAll(MARK, () => enclosed.shift() ?? '')
    ).trim();
    return DECIMAL.test(cell) ? String(Number(cell)) : cell;
  });
  while (cells.at(-1) === '') cells.pop();
  return cells;
}

const MISTAKES_SHOWN = 3;

/** Refuses a file if some of its rows are wrong: names the first few, and counts the others. */
export function refuseRows(
  wrong: readonly TableRow[],
  what: (row: TableRow) => string,
  advice: string,
): void {
  if (wrong.length === 0) return;
  const shown = wrong.slice(0, MISTAKES_SHOWN).map((row) => `line ${row.line} ${what(row)}`);
  const more =
    wrong.length > shown.length ? `, and ${wrong.length - shown.length} more lines are wrong` : '';
  throw new GraphFileError(`${shown.join(', ')}${more}; ${advice}`);
}
