/** Replaces each reference to a table (of inputs, delays or edges) in the data of an experiment by its content. */
import type { Column, Selection } from './column.ts';
import type { Edges } from './edges.ts';
import type { Matrix } from './matrix.ts';
import { isMapping, setDefault, valueAt, type Path, type Problem } from '../problem.ts';

/** Reads the tables that an experiment names. */
export interface Tables {
  readonly column: (file: string, selection: Selection) => Column;
  readonly matrix: (file: string) => Matrix;
  readonly edges: (file: string, directed: boolean) => Edges;
}

/** Treats the numbers of a table like those that stand at this path of the file. */
type Normalize = (numbers: unknown, path: Path) => unknown;

/** A reference to a table, with options that are not checked yet. */
interface Reference {
  readonly file?: string;
  readonly [option: string]: unknown;
}

const INPUTS: Path = ['nodes', 'inputs'];
const REGIONS: Path = ['network', 'delayMs', 'regions'];

/** The sections that have a `topology`. */
const GRAPH_SECTIONS = ['agreement', 'protocol', 'gossip', 'averaging'];

/** `edges.csv`, but not `ring`. */
const FILE_NAME = /\.\w+$/;

/**
 * Changes `data` in place. A malformed reference stays, and the validation reports it.
 * @returns a problem for each table that cannot be used.
 */
export function inlineTables(
  data: unknown,
  tables: Tables,
  normalize: Normalize,
): readonly Problem[] {
  return [
    inlineInputs(data, tables, normalize),
    inlineDelays(data, tables, normalize),
    ...GRAPH_SECTIONS.map((section) => inlineEdges(data, [section, 'topology'], tables)),
  ].filter((problem) => problem !== undefined);
}

function inlineInputs(data: unknown, tables: Tables, normalize: Normalize): Problem | undefined {
  const { file, column, row } = referenceAt(data, INPUTS, ['column', 'row']);
  if (file === undefined || !isSelector(column) || !isSelector(row)) return undefined;
  const read =
    column !== undefined && row !== undefined
      ? { message: 'takes a column, which has a value for each node, or a row, not both' }
      : tables.column(file, { column, row });
  if ('message' in read) return { path: INPUTS, value: file, message: read.message };
  replaceAt(data, INPUTS, normalize(read.values, INPUTS));
  return undefined;
}

function inlineDelays(data: unknown, tables: Tables, normalize: Normalize): Problem | undefined {
  const { file } = referenceAt(data, REGIONS, []);
  if (file === undefined) return undefined;
  const read = tables.matrix(file);
  if ('message' in read) return { path: REGIONS, value: file, message: read.message };
  replaceAt(data, REGIONS, normalize(read.rows, REGIONS));
  return undefined;
}

/** Also sets the default of `nodes.count` to the number of nodes that the edges need. */
function inlineEdges(data: unknown, path: Path, tables: Tables): Problem | undefined {
  const { file, directed = false } = referenceAt(data, path, ['directed']);
  if (file === undefined || typeof directed !== 'boolean') return undefined;
  if (valueAt(data, path) === file && !FILE_NAME.test(file)) return undefined;
  const read = tables.edges(file, directed);
  if (!Array.isArray(valueAt(data, INPUTS))) {
    // Without the edges any count will do: it only keeps the validation from reporting a second problem.
    setDefault(data, 'nodes', 'count', 'message' in read ? 1 : read.nodes);
  }
  if ('message' in read) return { path, value: file, message: read.message };
  replaceAt(data, path, read.edges);
  return undefined;
}

/** Reads `data.csv` or `{file: data.csv, ...}`; empty for anything else, or if there are unknown options. */
function referenceAt(data: unknown, path: Path, options: readonly string[]): Reference {
  const value = valueAt(data, path);
  const { file, ...given } = isMapping(value) ? value : { file: value };
  const isValid =
    typeof file === 'string' && Object.keys(given).every((key) => options.includes(key));
  return isValid ? { file, ...given } : {};
}

/** The title or position of a column or row, if one is given. */
function isSelector(value: unknown): value is Selection['column'] {
  return value === undefined || typeof value === 'string' || typeof value === 'number';
}

function replaceAt(data: unknown, path: Path, value: unknown): void {
  const parent = valueAt(data, path.slice(0, -1));
  if (isMapping(parent)) parent[String(path.at(-1))] = value;
}
