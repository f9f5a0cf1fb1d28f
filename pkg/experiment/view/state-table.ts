/** Builds the table that compares node states after a failed run or a counterexample. */
import { objectOf } from '../../checkers/record-fields.ts';
import { isSameJson, type Json, type JsonObject } from '../../core/json.ts';
import type { Figure, TableFigure } from '../../report/page.ts';
import { truncate } from './text.ts';
import { savedJson } from './sample.ts';

type Format = (value: unknown) => string;

/** A path in the state, and its value at each node. */
type Field = readonly [path: string, values: readonly (Json | undefined)[]];

const NODES_MAX = 9;
const CHARS_MAX = 300;

/** The width of a cell in a terminal, in characters. Longer values are split up if they differ between nodes. */
export const STATE_CELL_CHARS = 36;

/** The maximum number of rows for the differences within one field. */
const DIFFERENCES_MAX = 5;

/** Returns a table with a row for each field and a column for each node, or nothing if the states are empty. */
export function statesFigures(
  title: string,
  states: readonly (readonly [node: string, state: Json])[],
  format: Format,
): readonly TableFigure[] {
  const shown = states.slice(0, NODES_MAX);
  const fields = partsOf(['', shown.map(([, state]) => objectOf(state) ?? { state })]);
  if (fields.length === 0) return [];
  const rows = fields.flatMap((field) => {
    const differences = differencesIn(field, format);
    if (differences[0] === field) return [cellsOf(field, format)];
    // The last part is usually the newest, so it's shown even if it's the same everywhere.
    const [all, parts] = [partsOf(field), differences.slice(0, DIFFERENCES_MAX)];
    const isShown = ([path]: Field): boolean =>
      parts.some(([part]) => part.startsWith(path) && !/^\w/.test(part.slice(path.length)));
    parts.push(...all.slice(-1).filter((part) => !isShown(part)));
    const { length: more } = all.filter((part) => !isShown(part));
    const cells = parts.map((part) => cellsOf(part, format));
    return more > 0 || differences.length > DIFFERENCES_MAX
      ? [...cells, [`${field[0]} (${more || 'and'} more)`, ...shown.map(() => '…')]]
      : cells;
  });
  const keys = partsOf(['', states.map(([, state]) => objectOf(state) ?? { state })]);
  const jsons = savedJson(keys.values().flatMap(([, values]) => values));
  const data = jsons && {
    name: 'states',
    columns: ['Node', ...keys.map(([key]) => key)],
    rows: states.map(([node], i) => [
      node,
      ...keys.map((_, k) => jsons[k * states.length + i] ?? null),
    ]),
  };
  const share =
    shown.length < states.length ? ` for ${shown.length} of ${states.length} nodes` : '';
  return [
    {
      kind: 'table',
      title,
      caption: `Fields of node.state${share}. For long values, only the last part and those that differ between nodes are shown.`,
      columns: ['state', ...shown.map(([node]) => node)],
      rows,
      ...(data ? { data } : { isSample: true }),
    },
  ];
}

export function isStateTable(figure: Figure): figure is TableFigure {
  return figure.kind === 'table' && figure.columns[0] === 'state';
}

function cellsOf(field: Field, format: Format): readonly string[] {
  const [path, values] = field;
  // If formatting would round different values to the same text, show the raw JSON instead.
  const looksEqual = !hasConflict([path, values.map((value) => value && format(value))]);
  const text = looksEqual && hasConflict(field) ? JSON.stringify : format;
  return [
    path,
    ...values.map((value) => (value === undefined ? '' : truncate(text(value), CHARS_MAX))),
  ];
}

/** Splits a long field into the parts that differ. Conflicts come first, followed by parts that some nodes lack. */
function differencesIn(field: Field, format: Format): readonly Field[] {
  const values = field[1].filter((value) => value !== undefined);
  const isLong = values.some((value) => format(value).length > STATE_CELL_CHARS);
  const hasParts = values.every((value) => typeof value === 'object' && value !== null);
  if (!isLong || !hasParts || !hasConflict(field)) return [field];
  const parts = partsOf(field)
    .filter((part) => hasConflict(part) || lacks(part) > lacks(field))
    .flatMap((part) => differencesIn(part, format));
  if (parts.length === 0) return [field];
  return parts.toSorted((a, b) => Number(hasConflict(b)) - Number(hasConflict(a)));
}

function hasConflict([, values]: Field): boolean {
  const [first, ...others] = values.filter((value) => value !== undefined);
  return others.some((other) => !isSameJson(first, other));
}

function lacks([, values]: Field): number {
  return values.filter((value) => value === undefined).length;
}

function partsOf([path, values]: Field): readonly Field[] {
  const objects = values.map((value): JsonObject =>
    Object.fromEntries(Object.entries(value ?? {})),
  );
  const isList = values.some((value) => Array.isArray(value));
  return [...new Set(objects.flatMap((object) => Object.keys(object)))].map((key) => [
    isList ? `${path}[${key}]` : path === '' ? key : `${path}.${key}`,
    objects.map((object) => (Object.hasOwn(object, key) ? object[key] : undefined)),
  ]);
}
