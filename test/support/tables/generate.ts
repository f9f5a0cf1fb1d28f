/** Writes random tables and matrices in the layouts that people and programs use, sometimes with one damaged cell. */
import { Random, pick } from '../../../pkg/core/random.ts';
import type { Selection } from '../../../pkg/config/tables/column.ts';
import type { MatrixUse } from '../../../pkg/config/tables/matrix.ts';

export interface GeneratedFile<Numbers> {
  readonly text: string;
  readonly numbers: Numbers;
  readonly isDamaged: boolean;
}

interface Style {
  readonly delimiter: string;
  readonly decimal: '.' | ',';
  readonly format: 'shortest' | 'fixed' | 'exponent' | 'grouped';
  readonly digits: number;
  readonly quotesText: boolean;
  readonly hasTrailingDelimiter: boolean;
  readonly comment: string;
}

const ALIGNED = '  ';
const NAMES = ['Oslo', 'Bern', 'Rome', 'Lima', 'Kyiv', 'New York', 'Łódź', 'eu-west-1', 'n7'];
const TITLES = ['temperature', 'humidity', 'price', 'load', 'wind speed'];

function styleOf(random: Random): Style {
  const delimiter = pick([',', ',', ', ', ';', '; ', '\t', ' ', ALIGNED], random);
  return {
    delimiter,
    decimal: random.chance(delimiter.startsWith(';') ? 0.7 : 0.15) ? ',' : '.',
    format: pick(['shortest', 'shortest', 'shortest', 'fixed', 'exponent', 'grouped'], random),
    digits: 2 + random.integer(3),
    quotesText: random.chance(0.25),
    hasTrailingDelimiter: delimiter.trim() !== '' && random.chance(0.08),
    comment: pick(['', '', '', '# measured on day 3\n', '% rows: 4, columns: 4\n'], random),
  };
}

function numberCell(value: number, { format, digits, decimal }: Style): string {
  const english = {
    shortest: `${value}`,
    fixed: value.toFixed(digits),
    exponent: value.toExponential(7),
    grouped: value.toFixed(2).replace(/\B(?=\d{3}\.)/, ','),
  }[format];
  return decimal === '.' ? english : english.replaceAll(/[.,]/g, (c) => (c === '.' ? ',' : '.'));
}

function textCell(text: string, { quotesText, delimiter }: Style): string {
  return quotesText || (delimiter.startsWith(' ') && !/^\S+$/.test(text)) ? `"${text}"` : text;
}

function write(rows: readonly (readonly string[])[], style: Style): string {
  const { delimiter, comment, hasTrailingDelimiter } = style;
  const written = (cell: string): string =>
    delimiter.startsWith(',') && cell.includes(',')
      ? `"${cell}"`
      : cell.padStart(delimiter === ALIGNED ? 13 : 0);
  const end = hasTrailingDelimiter ? `${delimiter.trim()}\n` : '\n';
  return comment + rows.map((row) => row.map(written).join(delimiter) + end).join('');
}

/** Replaces, removes, or adds one cell to mimic a typo or a failed sensor. */
function damage(row: string[], place: number, random: Random): void {
  const cell = row[place] ?? '';
  const replacement = pick(
    [['NA'], ['NaN'], [''], ['#DIV/0!'], [`${cell}x`], [], [cell, '7']],
    random,
  );
  row.splice(place, 1, ...replacement);
}

/** Returns a random number with at most two decimal places, so that every format can write it exactly. */
function valueOf(random: Random, scale: number, decimals: number): number {
  return (1 + random.integer(scale * 10 ** decimals)) / 10 ** decimals;
}

function labelsOf(kind: string, count: number, random: Random): readonly string[] | undefined {
  if (kind === 'none') return undefined;
  if (kind === 'names') return random.shuffle(NAMES).slice(0, count);
  return Array.from({ length: count }, (_, i) => (kind === 'V' ? `V${i + 1}` : `${i + +kind}`));
}

export function generateTable(
  seed: number,
): GeneratedFile<readonly number[]> & { readonly selection: Selection } {
  const random = Random.fromSeed(seed);
  const style = styleOf(random);
  const [height, width] = [3 + random.integer(6), 1 + random.integer(3)];
  const columns = Array.from({ length: width }, () => {
    const [scale, decimals] = [pick([1, 30, 999, 50_000], random), random.integer(3)];
    const signs = random.chance(0.2) ? [1, -1] : [1];
    return Array.from(
      { length: height },
      () => pick(signs, random) * valueOf(random, scale, decimals),
    );
  });
  const labels = labelsOf(pick(['none', 'names', 'names', '0', '1'], random), height, random);
  const offset = labels === undefined ? 0 : 1;
  const titles = random.chance(0.7) ? random.shuffle(TITLES).slice(0, width) : undefined;
  const rows = Array.from({ length: height }, (_, i) => [
    ...(labels?.slice(i, i + 1).map((label) => textCell(label, style)) ?? []),
    ...columns.map((column) => numberCell(column[i] ?? 0, style)),
  ]);
  const isDamaged = random.chance(0.4);
  // Make sure that the damage is detectable. Without a header, skip the first row, where text would be read as a
  // header. In a narrow table, append a letter, because a row that loses a cell could still be valid.
  const victim = pick(rows.slice(titles ? 0 : 1), random);
  const place = offset + random.integer(width);
  if (isDamaged && width + offset < (titles ? 2 : 3)) victim[place] += 'x';
  else if (isDamaged) damage(victim, place, random);
  const corner =
    offset === 0 ? [] : pick([['sensor'], ['sensor'], [''], width > 1 ? [] : ['']], random);
  const header = titles && [...corner, ...titles].map((title) => textCell(title, style));
  const chosen = random.integer(width);
  const isOnlyColumn = width === 1 && random.chance(0.5);
  const column = titles && random.chance(0.7) ? titles[chosen] : offset + chosen + 1;
  return {
    text: write(header ? [header, ...rows] : rows, style),
    numbers: columns[chosen] ?? [],
    selection: isOnlyColumn ? {} : { column },
    isDamaged,
  };
}

export function generateMatrix(seed: number, use: MatrixUse): GeneratedFile<number[][]> {
  const random = Random.fromSeed(seed).fork(use);
  const style = styleOf(random);
  const n = 3 + random.integer(5);
  const scale = use === 'weights' ? 1 : pick([1, 9, 300, 2000], random);
  const decimals = use === 'weights' ? 2 : use === 'graph' && scale === 1 ? 0 : random.integer(3);
  const numbers = Array.from({ length: n }, (_, i) =>
    Array.from({ length: n }, (__, j) => {
      const isLinked = use === 'delays' || Math.abs(i - j) < 2 || random.chance(0.4);
      return isLinked && (i !== j || use === 'weights') ? valueOf(random, scale, decimals) : 0;
    }),
  );
  if (use === 'graph')
    for (const [i, row] of numbers.entries())
      for (let j = 0; j < i; j++) row[j] = numbers[j]?.[i] ?? 0;
  const kind = pick(['none', 'names', 'names', 'V', '0', '1'], random);
  const names = labelsOf(kind, n, random);
  const titles = random.chance(0.8) ? names : undefined;
  const labels = random.chance(0.7) ? (kind === 'V' ? labelsOf('1', n, random) : names) : undefined;
  const offset = labels === undefined ? 0 : 1;
  const rows = numbers.map((row, i) => [
    ...(labels?.slice(i, i + 1).map((label) => textCell(label, style)) ?? []),
    ...row.map((value) => numberCell(value, style)),
  ]);
  const isDamaged = random.chance(0.4);
  // Never damage the file's first cell, because the result could be read as a smaller matrix with a header row.
  const place = offset + random.integer(n);
  if (isDamaged) damage(pick(rows.slice(titles || place > 0 ? 0 : 1), random), place, random);
  const corner = offset === 0 ? [] : pick([['from'], [''], [''], []], random);
  const header = titles && [...corner, ...titles].map((title) => textCell(title, style));
  return { text: write(header ? [header, ...rows] : rows, style), numbers, isDamaged };
}
