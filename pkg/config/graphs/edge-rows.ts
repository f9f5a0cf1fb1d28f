/** Extends the row reader with edge list notation: arrows, attributes, and neighbors listed after a colon. */
import { delimitersOf } from '../tables/delimiters.ts';
import { DataFileError, cellText } from '../tables/readings.ts';
import {
  arrayRows,
  cellsIn,
  filledWidth,
  linesIn,
  type FileLayout,
  type Line,
  type Row,
  type Table,
} from '../tables/rows.ts';
import { withCorner } from '../tables/short-header.ts';

/** Matches a comment. Unlike the table reader, we treat `#1 2` as a comment, because that's how to disable an edge. */
const COMMENT = /^\s*(?:#(?!N\/A|[A-Z/0]+[!?])|%|\/\/)[#%/]*/;
const ARROW = / (?:<?-*>|--) |<?-+>|<>|--/;
const ARROW_OR_SPACE = /\s*(?:<?-+>|<>|--)\s*|\s+(?:<?>\s+)?/;
/** Matches trailing NetworkX attributes, comments, and semicolons. Quoted text is captured so that it can be kept. */
const TRAILER = /("[^"]*")|[\s,;]\{.*|\s# .*|;\s*$/g;
/** Matches the attributes that NetworkX writes after the two nodes of an edge. */
const ATTRIBUTES = /[^\s:] \{(?:'.*)?\}\s*$/;
/** `a: b, c` and `a: [b, c]` list the neighbors of a. */
const NEIGHBOR_LIST = /^\s*(?:"[^"]*"|[^\s,;"]+):(?:\s|$)/;
const LIST_SEPARATOR = /(?::(?=\s|$)|[\s,;[\]])+/;
/** Matches an integer written as a decimal. NumPy writes 12 as 1.200e+01, pandas writes 12.0, and R writes 100000 as 1e+05. */
const WHOLE_DECIMAL = /^\d+(?:\.0+|(?:\.\d+)?e\+\d+)$/;
const SAMPLE_LINES = 200;

/** Splits an edge list into rows, dropping any trailing empty cells. */
export function edgeTable(text: string, layout: FileLayout = {}): Table {
  const given = layout.delimiter;
  const array = arrayRows(text);
  if (array !== undefined) {
    const rows = array.map((row) => trimmed({ ...row, cells: row.cells.map(plainInteger) }));
    return { ...layout, delimiter: 'comma', rows, comments: [] };
  }
  const { content, comments } = linesIn(text, COMMENT);
  const bare = content.map((line) =>
    /[{#;]/.test(line.text) ? { ...line, text: line.text.replaceAll(TRAILER, '$1') } : line,
  );
  const sample = bare.slice(0, SAMPLE_LINES);
  const hasArrows =
    2 * sample.filter((line) => cellsIn(line.text, ARROW).length > 1).length >= sample.length;
  const [likely] = delimitersOf({ content: sample, comments });
  // If every line starts with two space-separated node numbers, split on spaces. This keeps us from splitting a line
  // such as `1 2 0,5` at its decimal comma.
  const isNumbered = sample.every((line) => /^\s*n?\d+ +n?\d+\b/.test(line.text));
  const delimiter =
    given ?? (isNumbered || likely === undefined || likely === 'none' ? 'space' : likely);
  const separator =
    given === undefined && hasArrows ? ARROW : delimiter === 'space' ? ARROW_OR_SPACE : delimiter;
  const split = ({ line, text: own }: Line): Row => ({
    line,
    text: own,
    cells: cellsIn(own, NEIGHBOR_LIST.test(own) ? LIST_SEPARATOR : separator).map(plainInteger),
  });
  const rows = bare.map(split);
  const chain = rows.find((row) => separator === ARROW && filledWidth(row.cells) > 2);
  if (chain !== undefined)
    throw new DataFileError(
      `Line ${chain.line} has more than one arrow. Put each edge on its own line, or save the graph as a DOT file.`,
    );
  const odd = rows.find(
    ({ cells }, i) => cells.length !== 2 && ATTRIBUTES.test(content[i]?.text ?? ''),
  );
  if (odd !== undefined && separator === ARROW_OR_SPACE)
    throw new DataFileError(
      `Line ${odd.line} has ${cellText(odd.text)} before its attributes, but an edge needs exactly two nodes. Save the graph as GraphML, or as an edge list with quotes around any names that contain spaces.`,
    );
  const table = withCorner({
    ...layout,
    delimiter: separator === ARROW ? 'none' : delimiter,
    rows: rows.filter(({ cells }) => filledWidth(cells) > 0),
    comments: comments.map(split).map(trimmed),
  });
  return { ...table, rows: table.rows.map(trimmed) };
}

function trimmed(row: Row): Row {
  return row.cells.at(-1) === ''
    ? { ...row, cells: row.cells.slice(0, filledWidth(row.cells)) }
    : row;
}

export function plainInteger(cell: string): string {
  return WHOLE_DECIMAL.test(cell) ? String(Number(cell)) : cell;
}
