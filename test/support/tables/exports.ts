/** Writes random data frames in the layouts that R, pandas, and NumPy produce with their usual options. */
import { Random, pick } from '../../../pkg/core/random.ts';

/** A cell's value, or `undefined` if it's missing. */
type Value = number | string | undefined;

interface Frame {
  /** The column names, or `undefined` to use the exporting tool's default names. */
  readonly names: readonly string[] | undefined;
  readonly columns: readonly (readonly Value[])[];
}

export interface Export {
  readonly text: string;
  /** The column names, if the file has a header. */
  readonly names: readonly string[] | undefined;
  readonly hasLabels: boolean;
}

const CITIES = 'Oslo Bern Rome Nice Graz Venice Vienna Lima Kyiv Porto Turin Lyon'.split(' ');

/** Returns row numbers that mimic an unchanged, filtered, or sorted data frame. The variant is chosen at random. */
function rowNumbers(length: number, first: number, random: Random): readonly number[] {
  const all = Array.from({ length: 2 * length }, (_, i) => first + i);
  const filtered = random
    .shuffle(all)
    .slice(0, length)
    .toSorted((a, b) => a - b);
  return pick([all.slice(0, length), filtered, random.shuffle(all.slice(0, length))], random);
}

function rowsOf({ columns }: Frame, cell: (value: Value) => string): string[][] {
  return (columns[0] ?? []).map((_, i) => columns.map((column) => cell(column[i])));
}

function joined(rows: readonly (readonly string[])[], delimiter: string): string {
  return rows.map((row) => `${row.join(delimiter)}\n`).join('');
}

/** Formats a data frame like R's `write.table()`, `write.csv()`, or `write.csv2()`. */
function fromR(frame: Frame, random: Random): Export {
  const isCsv = random.chance(0.5);
  const delimiter = pick(isCsv ? [',', ',', ';'] : [' ', ' ', '\t', ',', ';'], random);
  const [quotes, hasLabels, hasHeader] = [0.7, 0.7, isCsv ? 1 : 0.85].map((p) => random.chance(p));
  const cell = (value: Value): string => {
    if (typeof value === 'string') return quotes ? `"${value}"` : value;
    return `${value ?? 'NA'}`.replace('.', isCsv && delimiter === ';' ? ',' : '.');
  };
  const names = frame.names ?? frame.columns.map((_, i) => `V${i + 1}`);
  const rows = rowsOf(frame, cell);
  if (hasLabels)
    for (const [i, label] of rowNumbers(rows.length, 1, random).entries())
      rows[i]?.unshift(cell(`${label}`));
  if (hasHeader) rows.unshift([...(isCsv && hasLabels ? [''] : []), ...names].map(cell));
  return {
    text: joined(rows, delimiter),
    names: hasHeader ? names : undefined,
    hasLabels: hasLabels === true,
  };
}

/** Formats a data frame like `DataFrame.to_csv()` in pandas. */
function fromPandas(frame: Frame, random: Random): Export {
  const [hasLabels, hasHeader] = [random.chance(0.6), random.chance(0.85)];
  const names = frame.names ?? frame.columns.map((_, i) => `${i}`);
  const rows = rowsOf(frame, (value) => `${value ?? ''}`);
  if (hasLabels)
    for (const [i, label] of rowNumbers(rows.length, 0, random).entries())
      rows[i]?.unshift(`${label}`);
  if (hasHeader) rows.unshift([...(hasLabels ? [''] : []), ...names]);
  return {
    text: joined(rows, pick([',', ',', '\t', ';'], random)),
    names: hasHeader ? names : undefined,
    hasLabels,
  };
}

/** Formats a data frame like `numpy.savetxt()`, which writes its header as a comment. */
function fromNumPy(frame: Frame, random: Random): Export {
  const isShort = random.chance(0.5);
  const rows = rowsOf(frame, (value) => {
    if (typeof value !== 'number') return 'nan';
    return isShort ? `${value}` : value.toExponential(18).replace(/(?<=e[+-])\d$/, '0$&');
  });
  const delimiter = pick([' ', ','], random);
  const header = frame.names ? `# ${frame.names.join(delimiter)}\n` : '';
  return { text: header + joined(rows, delimiter), names: frame.names, hasLabels: false };
}

function exported(frame: Frame, random: Random): Export {
  const isNumeric = frame.columns.flat().every((value) => typeof value !== 'string');
  return pick(isNumeric ? [fromR, fromPandas, fromNumPy] : [fromR, fromPandas], random)(
    frame,
    random,
  );
}

function numbers(length: number, random: Random): readonly number[] {
  const [scale, unit] = [pick([10, 500], random), pick([1, 4], random)];
  return Array.from({ length }, () => (2 + random.integer(scale * unit)) / unit);
}

/** Generates a filler column of numbers, words, or numbers with missing values. */
function otherColumn(length: number, random: Random): readonly Value[] {
  const values = numbers(length, random);
  const words = values.map(() => pick(['road', 'rail', 'sea'], random));
  return pick<readonly Value[]>(
    [values, words, values.map((value) => (random.chance(0.4) ? undefined : value))],
    random,
  );
}

/**
 * Generates a table with a column of readings. `position` is that column's 1-based index, counting any row label
 * column. `name` is its name, or `undefined` if there's no header.
 */
export function exportTable(seed: number): Export & {
  readonly values: readonly number[];
  readonly position: number;
  readonly name: string | undefined;
} {
  const random = Random.fromSeed(seed);
  const values = numbers(4 + random.integer(8), random);
  const others = random.shuffle(['id', 'humidity', 'room', 'year']).slice(0, 1 + random.integer(3));
  const place = random.integer(others.length + 1);
  const columns = others.map(() => otherColumn(values.length, random)).toSpliced(place, 0, values);
  const names = random.chance(0.8) ? others.toSpliced(place, 0, 'temperature') : undefined;
  const file = exported({ names, columns }, random);
  return {
    ...file,
    values,
    position: place + 1 + Number(file.hasLabels),
    name: file.names?.[place],
  };
}

/**
 * Generates the edge list of a connected graph. `endpoints` holds the 1-based indexes of the source and target columns.
 */
export function exportGraph(seed: number): Export & {
  readonly edges: readonly (readonly string[])[];
  readonly endpoints: readonly number[];
} {
  const random = Random.fromSeed(seed);
  // Number the nodes from 3, because the edge `0,1` would look exactly like the default header that pandas writes.
  const labels: readonly Value[] = pick<readonly Value[]>(
    [CITIES, CITIES.map((_, i) => i + 3), CITIES.map((_, i) => `host${i}`)],
    random,
  );
  const nodes = random.shuffle(labels).slice(0, 7 + random.integer(5));
  // Start with a ring so that every node appears in both columns, then add random edges to earlier nodes.
  const edges = random.shuffle([
    ...nodes.map((node, i) => [node, nodes[(i + 1) % nodes.length]]),
    ...nodes.slice(3).map((node, i) => [node, nodes[1 + random.integer(i + 1)]]),
  ]);
  const ends = random.chance(0.25)
    ? undefined
    : pick(
        [
          ['from', 'to'],
          ['site', 'peer'],
          ['city1', 'city2'],
        ],
        random,
      );
  const ids = ends !== undefined && random.chance(0.2) ? [edges.map((_, i) => i + 1)] : [];
  const extras = ['km', 'kind'].slice(0, random.integer(3));
  const columns = [
    ...ids,
    ...[0, 1].map((end) => edges.map((edge) => edge[end])),
    ...extras.map(() => otherColumn(edges.length, random)),
  ];
  const file = exported(
    { names: ends && [...ids.map(() => 'branch'), ...ends, ...extras], columns },
    random,
  );
  const first = 1 + ids.length + Number(file.hasLabels);
  return { ...file, edges: edges.map((edge) => edge.map(String)), endpoints: [first, first + 1] };
}
