/** Catches commas inside numbers, as in `0,01` or `60,000`. Between brackets or braces, YAML splits such a number in two. */
import {
  type Document,
  isMap,
  isPair,
  isScalar,
  isSeq,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import type { Path } from '../experiment/schema/problem.ts';
import type { DecimalMark } from '../experiment/schema/sections/table-reference.ts';
import { standardNumber } from './tables/numbers.ts';

export interface SplitNumber {
  readonly offset: number;
  readonly message: string;
  readonly path: Path;
  /** Set if a missing space is just as likely, as in `[1,2, 3]`. Lists the entries that could be single numbers. */
  readonly joined?: readonly JoinedEntries[];
}

export interface JoinedEntries {
  /** The position of the first entry in its list. */
  readonly index: number;
  readonly typed: string;
}

/** Changes a list in place to what it would be if these entries were single numbers. `mark` settles `1,500`. */
export function joinNumbers(
  list: unknown[],
  joined: readonly JoinedEntries[],
  mark: DecimalMark,
): void {
  for (const { index, typed } of joined.toReversed())
    list.splice(
      index,
      typed.split(',').length,
      Number(standardNumber(typed, mark) ?? commaReadings(typed)[0]),
    );
}

/** Adjacent items that only a comma separates, such as `1,500`. */
interface Run {
  readonly index: number;
  readonly start: number;
  end: number;
}

/** Returns the numbers that the text could mean. For example, `1,500` gives 1500 and 1.5. */
export function commaReadings(text: string): readonly string[] {
  if (!text.includes(',')) return [];
  return (['.', ','] as const).flatMap(
    (mark) => standardNumber(text, mark)?.replace(/\.0*$|(?<=\.\d*[1-9])0+$/, '') ?? [],
  );
}

/** Rewrites `a,b` or `a, b` as a YAML list. */
export function asListText(text: string): string {
  return `[${text.split(/\s*,\s*/).join(', ')}]`;
}

export function findSplitNumbers(document: Document, text: string): readonly SplitNumber[] {
  const found: SplitNumber[] = [];
  visit(document, {
    Collection: (_, node, ancestors) => {
      if (node.flow !== true) return;
      for (const split of isMap(node) ? inBraces(node, text) : inBrackets(node, text))
        found.push({ ...split, path: pathOf([...ancestors, node]) });
    },
  });
  return found;
}

function pathOf(nodes: readonly unknown[]): Path {
  return nodes.slice(0, -1).flatMap((node, i): Path => {
    if (isPair(node)) return [String(node.key)];
    return isSeq(node) ? [node.items.indexOf(nodes[i + 1])] : [];
  });
}

/** In `{max: 1,500}`, the digits after the comma become a key without a value. */
function inBraces({ items }: YAMLMap, text: string): readonly Omit<SplitNumber, 'path'>[] {
  const values = new Set(
    items.map(({ value }) => (isScalar(value) ? value.range?.[0] : undefined)),
  );
  return runsOf(
    items.map(({ key, value }) => value ?? key),
    text,
  ).flatMap(({ start, end }) => {
    const typed = text.slice(start, end);
    if (!typed.includes(',') || !values.has(start)) return [];
    const readings = commaReadings(typed);
    const fix = readings.length > 0 ? readings.join(' or ') : asListText(typed);
    return {
      offset: start,
      message: `Inside braces, a comma ends a value, so ${typed} is cut short. Write ${fix}.`,
    };
  });
}

/** A list is suspect if it has a space after some of its commas but not others, or a number such as the `000` in `1,000`. */
function inBrackets({ items, range }: YAMLSeq, text: string): readonly Omit<SplitNumber, 'path'>[] {
  // Nobody types a list this long, and trying its other reading would be slow.
  if (items.length > 10_000) return [];
  const runs = runsOf(
    items.map((item) => (isPair(item) ? item.value : item)),
    text,
  ).map(({ index, start, end }) => ({ index, start, typed: text.slice(start, end) }));
  const joined = runs.filter(({ typed }) => typed.includes(','));
  const padded = joined.find(({ typed }) => /^[-+]?(?:0|[1-9]\d*),(?:[\d.]+,)*0\d/.test(typed));
  const first = padded ?? joined[0];
  const hasSpaces = /,\s/.test(text.slice(range?.[0], range?.[1]));
  const isMixed =
    hasSpaces && runs.length > 1 && joined.every(({ typed }) => commaReadings(typed).length > 0);
  if (first === undefined || (padded === undefined && !isMixed)) return [];
  const readings = commaReadings(first.typed);
  const asNumber =
    readings.length > 0
      ? `For one number, write ${readings.join(' or ')}.`
      : 'Write each number without commas.';
  return [
    {
      offset: first.start,
      ...(padded === undefined && { joined }),
      message: `Inside brackets, ${first.typed} is read as separate values. ${asNumber} For separate values, put a space after each comma.`,
    },
  ];
}

/** Groups the unquoted numbers into runs. */
function runsOf(nodes: readonly unknown[], text: string): readonly Run[] {
  const runs: Run[] = [];
  for (const [index, node] of nodes.entries()) {
    if (
      !isScalar(node) ||
      !/^[-+]?\.?\d[\d.e+-]*$/i.test(node.source ?? '') ||
      node.type !== 'PLAIN'
    )
      continue;
    const [start = 0, end = 0] = node.range ?? [];
    const last = runs.at(-1);
    if (last?.end === start - 1 && /^,\d/.test(text.slice(start - 1, start + 1))) last.end = end;
    else runs.push({ index, start, end });
  }
  return runs;
}
