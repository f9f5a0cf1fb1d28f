/**
 * Prints results and histories in an approximation of EDN, Maelstrom's output format, because people and scripts search
 * the output for strings like `:valid? true`. The output isn't meant to be parsed.
 */
import {
  isJsonObject,
  Double,
  jsonText,
  type BigJson,
  type BigJsonObject,
  isJsonList,
} from '../../json.ts';
import { jsonObjectOf } from '../checkers/values.ts';
import type { CheckResult } from '../verdict.ts';

/** As in Maelstrom, maps and lists wider than this are printed with one entry per line. */
const COLUMNS = 70;

/** How to print a long list of numbers or keywords: one entry per line, or as many per line as will fit. */
type LongLists = 'lines' | 'filled';

/** The names of maps whose keys are workload data, which shouldn't be printed as keywords. */
const DATA_MAPS = new Set(['duplicated', 'duplicates']);

/** Keys whose string values Maelstrom writes as keywords. */
const KEYWORD_KEYS: ReadonlySet<string> = new Set([
  'type',
  'f',
  'outcome',
  'anomaly-types',
  'valid?',
]);

/** Keys whose lists Maelstrom prints in parentheses. All other lists, including nested ones, use square brackets. */
const SEQUENCE_KEYS: ReadonlySet<string | undefined> = new Set([
  'acceptable',
  'anomaly-types',
  'bad-error-types',
  'error-types',
  'errors',
  'errs',
  'exceptions',
  'final-reads',
  'info-txn-causes',
  'lost',
  'never-read',
  'stale',
  'worst-stale',
]);

/** Keys whose values are always printed with a decimal point, even when they're integers. */
const FRACTION_KEYS: ReadonlySet<string | undefined> = new Set([
  'msgs-per-op',
  'ok-fraction',
  'lag',
]);

/** The position of a value in the output, and how to lay it out. */
interface PrintContext {
  readonly indent: number;
  /** The nearest enclosing map key. It determines whether strings are printed as keywords. */
  readonly parentKey: string | undefined;
  /** Whether the value is a list item. */
  readonly inList?: true;
  readonly longLists: LongLists;
}

/** The result for checkers that can't fail, such as those that only draw plots. */
const VALID: BigJsonObject = { 'valid?': true };
const PERF: BigJsonObject = { 'latency-graph': VALID, 'rate-graph': VALID, 'valid?': true };

/**
 * Prints a run's results the way Maelstrom does, because scripts read the output line by line. Keys that Maelstrom
 * doesn't have are omitted here, but are available in `results.json`.
 */
export function printResults(results: CheckResult, longLists: LongLists = 'lines'): string {
  const { exceptions = VALID, stats = {}, availability = {}, net, workload = {} } = results;
  const { dropped: _, ...traffic } = jsonObjectOf(net);
  const checks = { exceptions, stats, availability, net: traffic, workload };
  const all = { perf: PERF, timeline: VALID, ...checks, 'valid?': results['valid?'] };
  return printEdn(all, longLists);
}

/** Pretty-prints a value. Keys are printed as keywords in their original order, except that numeric keys are sorted. */
export function printEdn(value: BigJson, longLists: LongLists = 'filled'): string {
  return print(value, { indent: 0, parentKey: undefined, longLists });
}

/** Like `printEdn`, but prints everything on one line. */
export function printEdnLine(value: BigJson): string {
  return printInline(value, undefined);
}

function print(value: BigJson, context: PrintContext): string {
  const { indent, parentKey, longLists } = context;
  const line = printInline(value, parentKey, context.inList);
  if (indent + line.length <= COLUMNS) return line;
  if (isJsonList(value)) {
    const [open, close] = bracketsOf(parentKey, context.inList);
    const inner = { ...context, indent: indent + 1, inList: true } as const;
    const fills = longLists === 'filled' && value.every(isScalar);
    const lines = fills ? fillLines(value, inner) : value.map((entry) => print(entry, inner));
    return `${open}${lines.join(`\n${' '.repeat(inner.indent)}`)}${close}`;
  }
  if (!isJsonObject(value)) return line;
  const entries = entriesOf(value).map(([key, entry]) => {
    const name = printKey(key, parentKey);
    const column = indent + 2 + name.length;
    return `${name} ${print(entry, { indent: column, parentKey: key, longLists })}`;
  });
  return `{${entries.join(`,\n${' '.repeat(indent + 1)}`)}}`;
}

/** Packs numbers or keywords into lines, fitting as many on each line as possible. */
function fillLines(
  list: readonly BigJson[],
  { indent, parentKey }: PrintContext,
): readonly string[] {
  const lines = [''];
  for (const entry of list) {
    const text = printInline(entry, parentKey);
    const last = lines.at(-1) ?? '';
    const fits = indent + last.length + 1 + text.length <= COLUMNS;
    if (last === '') lines[lines.length - 1] = text;
    else if (fits) lines[lines.length - 1] = `${last} ${text}`;
    else lines.push(text);
  }
  return lines;
}

function isScalar(value: BigJson): boolean {
  return typeof value !== 'object' || value === null || value instanceof Double;
}

function printInline(value: BigJson, parentKey: string | undefined, inList?: true): string {
  if (value === null) return 'nil';
  if (typeof value === 'string') {
    return parentKey !== undefined && KEYWORD_KEYS.has(parentKey) ? `:${value}` : jsonText(value);
  }
  if (typeof value === 'number' && Number.isInteger(value) && FRACTION_KEYS.has(parentKey)) {
    return `${value}.0`;
  }
  if (isJsonList(value)) {
    const [open, close] = bracketsOf(parentKey, inList);
    return `${open}${value.map((entry) => printInline(entry, parentKey, true)).join(' ')}${close}`;
  }
  if (!isJsonObject(value)) return String(value);
  const entries = entriesOf(value);
  return `{${entries.map(([key, entry]) => `${printKey(key, parentKey)} ${printInline(entry, key)}`).join(', ')}}`;
}

function bracketsOf(parentKey: string | undefined, inList: true | undefined): string {
  return inList !== true && SEQUENCE_KEYS.has(parentKey) ? '()' : '[]';
}

function printKey(key: string, parentKey: string | undefined): string {
  if (isNumericKey(key)) return key;
  const word =
    /^[A-Za-z][\w?.+*-]*$/.test(key) && !(parentKey !== undefined && DATA_MAPS.has(parentKey));
  return word ? `:${key}` : jsonText(key);
}

/** Returns a map's entries, sorting numeric keys. Otherwise, JavaScript would list quantile 1 before quantile 0.5. */
function entriesOf(map: BigJsonObject): readonly (readonly [string, BigJson])[] {
  const entries = Object.entries(map);
  const allNumbers = entries.every(([key]) => isNumericKey(key));
  return allNumbers ? entries.toSorted(([a], [b]) => Number(a) - Number(b)) : entries;
}

function isNumericKey(key: string): boolean {
  return /^-?\d+(\.\d+)?$/.test(key);
}
