/**
 * Rejects YAML that's too large or too deep to parse. The parser is recursive and needs about a kilobyte per value, so
 * such a file would otherwise crash the process. We measure it with the parser's first stage, which has neither problem
 * if we drop each entry after counting it.
 */
import { CST, Lexer, Parser } from 'yaml';
import type { ConfigIssue } from '../core/errors.ts';
import { formatInteger } from '../core/wording.ts';
import { SPARSE_NODES_MAX } from '../experiment/node-limits.ts';

/** The maximum nesting depth, measured in open tokens. An experiment needs about 15. */
const DEPTH_MAX = 100;

/** The maximum length of a list or mapping. The longest one that a run writes is a list of 100,000 edges. */
export const YAML_ENTRIES_MAX = 250_000;

/** The parser's approximate memory use. It builds a double-quoted string one character at a time. */
const BYTES_PER = {
  value: 900,
  token: 100,
  comment: 400,
  error: 5000,
  character: 3,
  quotedCharacter: 32,
};

/** @param bytesMax The memory that parsing may use. */
export function yamlSizeIssue(text: string, bytesMax: number): ConfigIssue | undefined {
  const parser = new Parser();
  const dropped = new WeakMap<CST.Token, number>();
  let bytes = text.length * BYTES_PER.character;
  for (const lexeme of new Lexer().lex(text)) {
    bytes += bytesFor(lexeme);
    // Read on for a while past the memory limit, because an overlong list is the more useful thing to report.
    if (bytes > 2 * bytesMax) break;
    for (const { type } of parser.next(lexeme)) if (type === 'error') bytes += BYTES_PER.error;
    if (parser.stack.length > DEPTH_MAX)
      return { path: '', message: 'The YAML is nested too deeply.' };
    const open = parser.stack.at(-1);
    if (!CST.isCollection(open) || open.items.length <= 2) continue;
    // Keep the last two entries, because the parser looks back at them.
    const length = (dropped.get(open) ?? 0) + open.items.splice(0, open.items.length - 2).length;
    dropped.set(open, length);
    if (length >= YAML_ENTRIES_MAX) return tooLong(text.slice(0, open.offset).split('\n').length);
  }
  return bytes > bytesMax ? tooLargeToParse(bytesMax) : undefined;
}

function bytesFor(lexeme: string): number {
  const [first = ''] = lexeme;
  if (first === '#') return BYTES_PER.comment;
  if (first === '"') return BYTES_PER.value + lexeme.length * BYTES_PER.quotedCharacter;
  return [CST.SCALAR, "'", '[', '{', '*'].includes(first) ? BYTES_PER.value : BYTES_PER.token;
}

function tooLong(line: number): ConfigIssue {
  const message =
    `A list or mapping can have at most ${formatInteger(YAML_ENTRIES_MAX)} entries, and this one has more. ` +
    `Put a large graph in a data file. For more than ${formatInteger(SPARSE_NODES_MAX)} nodes, set nodes.count instead of listing inputs.`;
  return { path: '', line, message };
}

function tooLargeToParse(bytesMax: number): ConfigIssue {
  const message =
    `The file is too large to parse within the limit of ${formatInteger(Math.round(bytesMax / 2 ** 20))} MB of memory. ` +
    'Move its graphs and matrices to data files, or raise --max-old-space-size in NODE_OPTIONS.';
  return { path: '', message };
}
