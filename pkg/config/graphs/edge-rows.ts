/** Extends the row reader with edge list notation: arrows, attributes, and neighbors listed after a colon. */
import type { Delimiter } from '../../experiment/schema/sections/table-reference.ts';
import {
  arrayRows,
  cellsIn,
  delimitersOf,
  filledWidth,
  linesIn,
  type Line,
  type Row,
  type Table,
} from '../tables/rows.ts';

/** Matches a comment. Unlike the table reader, we treat `#1 2` as a comment, because that's how to disable an edge. */
const COMMENT = /^\s*(?:#(?!N\/A|[A-Z/0]+[!?])|%|\/\/)[#%/]*/;
const ARROW = / (?:<?-*>|--) |<?-+>|<>|--/;
const ARROW_OR_SPACE = /\s*(?:<?-+>|<>|--)\s*|\s+(?:<?>\s+)?/;
/** Matches trailing NetworkX attributes, comments, and semicolons. Quoted text is captured so that it can be kept. */
const TRAILER = /("[^"]*")|[\s,;]\{.*|\s# .*|;\s*$/g;
/** `a: b, c` and `a: [b, c]` list the neighbors of a. */
const NEIGHBOR_LIST = /^\s*(?:"[^"]*"|[^\s,;"]+):(?:\s|$)/;
const LIST_SEPARATOR = /(?::(?=\s|$)|[\s,;[\]])+/;
/** Matches an integer written as a decimal. For example, NumPy writes 12 as 1.200e+01, and pandas writes 12.0. */
const WHOLE_DECIMAL = /^\d+\.(?:0+|\d+e\+\d+)$/;
const SAMPLE_LINES = 200;

/** Splits an edge list into rows, dropping any trailing empty cells. */
export function edgeTable(text: string, given?: Delimiter): Table {
  const array = arrayRows(text);
  if (array !== undefined) return { delimiter: 'comma', rows: array.map(tidied), comments: [] };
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
  const split = ({ line, text: own }: Line): Row =>
    tidied({
      line,
      text: own,
      cells: cellsIn(own, NEIGHBOR_LIST.test(own) ? LIST_SEPARATOR : separator),
    });
  const rows = bare.map(split).filter(({ cells }) => cells.length > 0);
  return {
    delimiter: separator === ARROW ? 'none' : delimiter,
    rows,
    comments: comments.map(split),
  };
}

function tidied({ line, text, cells }: Row): Row {
  const filled = cells.slice(0, filledWidth(cells));
  return {
    line,
    text,
    cells: filled.map((cell) => (WHOLE_DECIMAL.test(cell) ? String(Number(cell)) : cell)),
  };
}
