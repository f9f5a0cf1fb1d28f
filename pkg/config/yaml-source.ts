/**
 * Parses YAML 1.2 into plain data, keeping the line number of every value. Parser warnings are treated as errors,
 * because an experiment should be unambiguous. We locate common syntax mistakes ourselves, because the parser reports
 * the line where it gave up, which often isn't the line with the mistake.
 */
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  parseDocument,
  visit,
} from 'yaml';
import { errorText, type ConfigIssue } from '../core/errors.ts';
import { markLongNumbers } from './exact-numbers.ts';
import { findSplitNumbers, type SplitNumber } from './number-commas.ts';
import type { Path } from '../experiment/schema/problem.ts';
import { yamlSizeIssue } from './yaml-size.ts';

/** Limits alias expansion to stop "billion laughs" attacks. It's high enough for several aliases per node. */
const ALIASES_MAX = 10_000;
/** The maximum number of syntax errors to report. One mistake causes many errors, and only the first few help. */
const SYNTAX_ISSUES_MAX = 5;

export interface YamlSource {
  /** The parsed YAML, or null if the text is empty. It's plain data, except that it can contain `LongNumber`s. */
  readonly value: unknown;
  /**
   * Returns the 1-based line of the key or list entry at a path, falling back to the nearest ancestor that appears in
   * the text. Returns undefined for the root.
   */
  lineOf(path: Path): number | undefined;
  /** Whether the value at a path was written without quotes. */
  readonly isUnquoted?: (path: Path) => boolean;
  readonly splitLists?: readonly SplitList[];
}

/** A list in which some commas may be part of the numbers, such as `[20,5, 21,5]`. */
export interface SplitList extends Required<Omit<SplitNumber, 'offset'>> {
  readonly line: number;
}

/** Nonbreaking spaces, which word processors and web pages substitute for ordinary ones. */
const OTHER_SPACES = /[\u00a0\u2007\u202f]/g;

/**
 * Parses a single YAML document, and returns either its data or its syntax errors.
 * @param bytesMax The memory that parsing may use.
 */
export function parseYaml(text: string, bytesMax = Infinity): YamlSource | readonly ConfigIssue[] {
  // Measure the text before normalizing it, because replacing millions of line endings can exhaust the memory too.
  const oversized = yamlSizeIssue(text, bytesMax);
  if (oversized !== undefined) return [oversized];
  // Normalize spaces and line endings, including the bare \r that older Mac programs write.
  const normalized = text.replaceAll(OTHER_SPACES, ' ').replaceAll(/\r\n?/g, '\n');
  if (normalized !== text) return parseYaml(normalized, bytesMax);
  const lines = new LineCounter();
  const document = parseDocument(text, {
    version: '1.2',
    merge: true,
    // The parser's own test for duplicate keys takes quadratic time.
    uniqueKeys: false,
    lineCounter: lines,
    prettyErrors: false,
    logLevel: 'error',
  });
  const issues = [...document.errors, ...document.warnings].map(({ code, message, pos }) => {
    const reworded = reword(code, message);
    return { path: '', ...placeOf(pos[0], lines), message: reworded };
  });
  const issueAt = ({ offset, message }: PlacedMessage) => ({
    path: '',
    ...placeOf(offset, lines),
    message,
  });
  const splits = findSplitNumbers(document, text);
  // Report split numbers first, because two of them on one line can also cause a duplicate key.
  const certain = splits.filter(({ joined }) => joined === undefined).map(issueAt);
  if (certain.length > 0) return certain.slice(0, SYNTAX_ISSUES_MAX);
  const mistake = issues.length > 0 ? findMistake(text) : undefined;
  if (mistake !== undefined) return [mistake];
  const errors = [...issues, ...duplicateKeys(document).map(issueAt)];
  if (errors.length > 0) return firstPerLine(errors).slice(0, SYNTAX_ISSUES_MAX);
  markLongNumbers(document);
  try {
    const value: unknown = document.toJS({ maxAliasCount: ALIASES_MAX });
    JSON.stringify(value); // Throws if an alias is circular.
    return {
      value,
      lineOf: (path) => {
        const { offset } = nodeAt(document, path);
        return offset === undefined ? undefined : lines.linePos(offset).line;
      },
      isUnquoted: (path) => {
        const { node } = nodeAt(document, path);
        return isScalar(node) && node.type === 'PLAIN' && node.tag === undefined;
      },
      splitLists: splits.map(({ offset, joined = [], ...split }) => ({
        ...split,
        joined,
        line: lines.linePos(offset).line,
      })),
    };
  } catch (error) {
    const message = `Invalid YAML alias: ${errorText(error).split('\n')[0]}`;
    const offset = badAlias(document);
    return [{ path: '', message, ...(offset !== undefined && placeOf(offset, lines)) }];
  }
}

function placeOf(offset: number, lines: LineCounter): { line: number; column: number } {
  const { line, col } = lines.linePos(offset);
  return { line, column: col };
}

/** Returns the offset of an undefined alias, or else of the first key with circular or excessive aliases. */
function badAlias(document: Document): number | undefined {
  let offset: number | undefined;
  visit(document, {
    Alias: (_, alias) => {
      if (alias.resolve(document) !== undefined) return undefined;
      offset = startOf(alias);
      return visit.BREAK;
    },
  });
  if (offset !== undefined || !isMap(document.contents)) return offset;
  const bad = document.contents.items.find(
    ({ value }) => isNode(value) && !isData(value, document),
  );
  return startOf(bad?.key);
}

function isData(node: Node, document: Document): boolean {
  try {
    JSON.stringify(node.toJS(document, { maxAliasCount: ALIASES_MAX }));
    return true;
  } catch {
    return false;
  }
}

interface PlacedMessage {
  readonly offset: number;
  readonly message: string;
}

/** Finds the keys that appear twice in one mapping. */
function duplicateKeys(document: Document): readonly PlacedMessage[] {
  const found: PlacedMessage[] = [];
  visit(document, {
    Map: (_, { items }) => {
      const seen = new Set<unknown>();
      for (const key of items.map((pair) => pair.key).filter(isScalar)) {
        const message = `Duplicate key ${String(key.value)}. Remove one of the two lines.`;
        if (seen.has(key.value)) found.push({ offset: startOf(key) ?? 0, message });
        seen.add(key.value);
      }
    },
  });
  return found;
}

const TAB_TEXT = 'This line is indented with a tab. YAML allows only spaces for indentation.';

function reword(code: string, message: string): string {
  switch (code) {
    case 'MULTIPLE_DOCS':
      return 'A second YAML document starts here, but only one is allowed. Remove the "---".';
    case 'TAB_AS_INDENT':
      return TAB_TEXT;
    default:
      return `Invalid YAML: ${message.replace(/\s+/g, ' ')}`;
  }
}

function firstPerLine<T extends { readonly line: number }>(issues: readonly T[]): readonly T[] {
  return [...new Map(issues.toReversed().map((issue) => [issue.line, issue])).values()].toSorted(
    (a, b) => a.line - b.line,
  );
}

/** Finds the node at a path, or its nearest ancestor in the text, along with the offset of its key or list entry. */
function nodeAt(
  document: Document,
  path: Path,
): { readonly node: unknown; readonly offset: number | undefined } {
  let node: unknown = document.contents;
  let offset: number | undefined;
  for (const step of path) {
    if (isAlias(node)) node = node.resolve(document);
    if (isMap(node)) {
      const pair = pairsOf(node, document).find(
        ({ key }) => isScalar(key) && String(key.value) === step,
      );
      if (pair === undefined) break;
      offset = isScalar(pair.key) ? pair.key.range?.[0] : offset;
      node = pair.value;
    } else if (isSeq(node) && typeof step === 'number') {
      node = node.items[step];
      offset = startOf(node) ?? offset;
    } else break;
  }
  return { node, offset };
}

/** Lists a mapping's own entries, followed by the entries that it merges in. */
function pairsOf(node: unknown, document: Document): readonly Pair[] {
  if (isAlias(node)) return pairsOf(node.resolve(document), document);
  if (isSeq(node)) return node.items.flatMap((item) => pairsOf(item, document));
  if (!isMap(node)) return [];
  const merges = node.items.filter(({ key }) => isScalar(key) && typeof key.value === 'symbol');
  return [...node.items, ...merges.flatMap(({ value }) => pairsOf(value, document))];
}

function startOf(node: unknown): number | undefined {
  return isNode(node) ? node.range?.[0] : undefined;
}

/** Matches a key whose value is on the same line. Nothing can be nested under such a key. */
const WITH_VALUE = /^\s*(?:- +)?[\w-]+: +(?:[&!]\S* +)*[^#\s&!]/;

/** Matches a line that starts a block of text, in which the indentation is free. */
const BLOCK_TEXT = /[:-] +(?:[&!]\S* +)*[|>][-+\d]* *(?:#.*)?$/;
const WITHOUT_SPACE = /^\s*(?:- +)?([\w-]+):([^\s:/][^#]*?)\s*(?:#.*)?$/;

/** Looks for the most common typos in handwritten YAML: a missing space after a colon, a tab, and bad indentation. */
function findMistake(text: string): ConfigIssue | undefined {
  let above: { readonly indent: number; readonly hasValue: boolean } | undefined;
  let open = 0;
  let textIndent = Infinity;
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (/^\s*(?:#|$)/.test(line)) continue;
    const indent = line.search(/\S/);
    if (indent > textIndent) continue;
    textIndent = BLOCK_TEXT.test(line) ? indent : Infinity;
    if (open === 0 && line.slice(0, indent).includes('\t'))
      return { path: '', line: index + 1, column: line.indexOf('\t') + 1, message: TAB_TEXT };
    // Indentation doesn't matter inside brackets.
    const isShifted = open === 0 && above?.hasValue === true && indent > above.indent;
    const found =
      missingSpace(line) ?? (isShifted ? wrongIndent(indent, above?.indent ?? 0) : undefined);
    if (found !== undefined) return { path: '', line: index + 1, message: found };
    open += (line.match(/[[{]/g)?.length ?? 0) - (line.match(/[\]}]/g)?.length ?? 0);
    above = { indent: line.search(/[^\s-]/), hasValue: open === 0 && WITH_VALUE.test(line) };
  }
  return undefined;
}

function missingSpace(line: string): string | undefined {
  const [, key, value] = WITHOUT_SPACE.exec(line) ?? [];
  if (key === undefined) return undefined;
  return `Add a space after the colon, as in "${key}: ${value}".`;
}

function wrongIndent(indent: number, above: number): string {
  return `This line has ${indent} leading ${indent === 1 ? 'space' : 'spaces'}, but the line above has ${above}. Indent both lines the same way.`;
}
