/**
 * Parses YAML 1.2 into plain data, with the line of every value. Parser warnings are errors too: an experiment
 * should say exactly what it means. Syntax mistakes are located here, because the parser names the line where it
 * gave up, which is often a different one.
 */
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  type Node,
  parseDocument,
  Parser,
  visit,
} from 'yaml';
import { errorText, type ConfigIssue } from '../core/errors.ts';
import { markLongNumbers } from './exact-numbers.ts';
import type { Path } from '../experiment/schema/problem.ts';

/** The most values that aliases may expand to: several for each node. Guards against "billion laughs". */
const ALIASES_MAX = 10_000;
/**
 * Deepest nesting, in tokens that are open at once. An experiment needs about 15; thousands let the parser,
 * which is recursive, exhaust the stack and with it the process.
 */
const DEPTH_MAX = 100;
/** After one syntax error the parser reports many more, and only the first ones help. */
const SYNTAX_ISSUES_MAX = 5;

export interface YamlSource {
  /** Plain data except for each `LongNumber`; null for an empty text. */
  readonly value: unknown;
  /**
   * The 1-based line of the key or list entry at a path, or of the nearest ancestor that appears in the text;
   * undefined for the root.
   */
  lineOf(path: Path): number | undefined;
}

/** Spaces that word processors and web pages put in place of ordinary ones. */
const OTHER_SPACES = /[\u00a0\u2007\u202f]/g;

/** Parses one YAML document. @returns the data, or what is wrong with the text. */
export function parseYaml(original: string): YamlSource | readonly ConfigIssue[] {
  // Old programs on a Mac end lines with \r alone.
  const text = original.replaceAll(OTHER_SPACES, ' ').replaceAll(/\r\n?/g, '\n');
  if (isTooDeep(text)) return [{ path: '', message: 'is nested far deeper than any experiment' }];
  const lines = new LineCounter();
  const document = parseDocument(text, {
    version: '1.2',
    lineCounter: lines,
    prettyErrors: false,
    logLevel: 'error',
  });
  const issues = [...document.errors, ...document.warnings].map(({ code, message, pos }) => {
    const reworded = reword(code, message, text.slice(pos[0]));
    return { path: '', ...placeOf(pos[0], lines), message: reworded };
  });
  if (issues.length > 0) {
    const mistake = findMistake(text);
    return mistake === undefined ? firstPerLine(issues).slice(0, SYNTAX_ISSUES_MAX) : [mistake];
  }
  markLongNumbers(document);
  try {
    const value: unknown = document.toJS({ maxAliasCount: ALIASES_MAX });
    JSON.stringify(value); // Throws if an alias is circular.
    return { value, lineOf: (path) => lineOf(document, lines, path) };
  } catch (error) {
    const message = `YAML aliases: ${errorText(error).split('\n')[0]}`;
    const offset = badAlias(document);
    return [{ path: '', message, ...(offset !== undefined && placeOf(offset, lines)) }];
  }
}

function placeOf(offset: number, lines: LineCounter): { line: number; column: number } {
  const { line, col } = lines.linePos(offset);
  return { line, column: col };
}

/** The offset of an undefined alias, or else of the first key whose aliases are circular or too many. */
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

/** The first stage of the parser keeps its own stack, so it can measure the depth without overflowing. */
function isTooDeep(text: string): boolean {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    for (const _ of parser.next(lexeme));
    if (parser.stack.length > DEPTH_MAX) return true;
  }
  return false;
}

function reword(code: string, message: string, rest: string): string {
  switch (code) {
    case 'DUPLICATE_KEY':
      return `${/^[^\s:]+/.exec(rest)?.[0] ?? ''} is set a second time here; remove one of the two lines`;
    case 'MULTIPLE_DOCS':
      return 'a second YAML document begins here; an experiment file holds one, without "---"';
    case 'TAB_AS_INDENT':
      return 'this line begins with a tab; YAML allows only spaces there';
    default:
      return `YAML syntax: ${message.replace(/\s+/g, ' ')}`;
  }
}

function firstPerLine<T extends { readonly line: number }>(issues: readonly T[]): readonly T[] {
  return [...new Map(issues.toReversed().map((issue) => [issue.line, issue])).values()].toSorted(
    (a, b) => a.line - b.line,
  );
}

function lineOf(document: Document, lines: LineCounter, path: Path): number | undefined {
  let node: unknown = document.contents;
  let offset: number | undefined;
  for (const step of path) {
    if (isAlias(node)) node = node.resolve(document);
    if (isMap(node)) {
      const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === step);
      if (pair === undefined) break;
      offset = isScalar(pair.key) ? pair.key.range?.[0] : offset;
      node = pair.value;
    } else if (isSeq(node) && typeof step === 'number') {
      node = node.items[step];
      offset = startOf(node) ?? offset;
    } else break;
  }
  return offset === undefined ? undefined : lines.linePos(offset).line;
}

function startOf(node: unknown): number | undefined {
  return isNode(node) ? node.range?.[0] : undefined;
}

/** A key with its value on the same line, so that nothing may be nested under it. */
const WITH_VALUE = /^\s*(?:- +)?[\w-]+: +(?![|>])[^#\s]/;
const WITHOUT_SPACE = /^\s*(?:- +)?([\w-]+):([^\s:/][^#]*?)\s*(?:#.*)?$/;

/** Finds a missing space after a colon, or wrong indentation: the usual slips in a file typed by hand. */
function findMistake(text: string): ConfigIssue | undefined {
  let above: { readonly indent: number; readonly hasValue: boolean } | undefined;
  let open = 0;
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (/^\s*(?:#|$)/.test(line)) continue;
    const indent = line.search(/\S/);
    // Within brackets lines may be indented as one likes.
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
  return `put a space after the colon: ${key}: ${value}`;
}

function wrongIndent(indent: number, above: number): string {
  return `this line has ${indent} spaces in front, and the one above ${above}; give both the same number`;
}
