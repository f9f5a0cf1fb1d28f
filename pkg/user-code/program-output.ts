/** Reads what an external program writes: its answers, and the traceback with which it ends. */
import { basename } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { isRecord, tryParseJson } from '../core/json.ts';
import { asRecord } from '../wire/schema.ts';

/** A string, or a number that JSON lacks or that may have more digits than JavaScript keeps. */
const TOKEN = /"(?:[^"\\]+|\\.)*"|-?Infinity|NaN|-?\d[\d.eE+-]{15,}/g;
const MAY_BE_INEXACT = /\d{16}|Infinity|NaN/;
const MARK = '\u{E000}';

/**
 * Parses an answer. In its state, numbers that JavaScript cannot hold become strings, as they do in snapshots.
 * @returns undefined if the line is no JSON object.
 * @throws {RangeError} that names the place of such a number in an effect, which would not arrive as it was sent.
 */
export function parseAnswer(line: string): Readonly<Record<string, unknown>> | undefined {
  const marked = MAY_BE_INEXACT.test(line)
    ? line.replaceAll(TOKEN, (token) => (isExact(token) ? token : `"${MARK}${token}"`))
    : line;
  const answer = tryParseJson(marked);
  if (!isRecord(answer)) return undefined;
  if (marked === line) return answer;
  refuseMarked(answer['effects'], 'effects');
  return asRecord(JSON.parse(marked.replaceAll(`"${MARK}`, '"')), 'answer');
}

function isExact(token: string): boolean {
  if (token.startsWith('"')) return true;
  return /^-?\d+$/.test(token) ? String(Number(token)) === token : Number.isFinite(Number(token));
}

function refuseMarked(value: unknown, path: string): void {
  if (typeof value === 'string' && value.startsWith(MARK)) {
    throw new RangeError(
      `${path} is ${value.slice(1, 40)}${value.length > 40 ? '...' : ''}, which no message can carry: send it as a string`,
    );
  }
  if (typeof value !== 'object' || value === null) return;
  for (const [key, item] of Object.entries(value))
    refuseMarked(item, Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`);
}

/** A program has ended with an error in a known line. */
export class ProgramError extends Error {
  /** `file:line` */
  readonly where: string;

  constructor(message: string, where: string) {
    super(message);
    this.where = where;
  }
}

/** The lines of Python's own files, of packages and of the lab's module are not the user's. */
const FOREIGN_FILE = /^<|[/\\]lib[/\\]python\d|(?:site|dist)-packages|(?:^|[/\\])murmuration\.py$/i;

/** The error of a Python traceback, at the last line of the user's own files; undefined without a traceback. */
export function tracebackError(log: readonly string[]): ProgramError | undefined {
  const lines = log.map((line) => stripVTControlCharacters(line));
  const frames = lines.flatMap((line, place) => {
    const [, file, number] = /^ {2}File "(.+)", line (\d+)/.exec(line) ?? [];
    return file === undefined ? [] : [{ file, number, place }];
  });
  const own = frames.findLast(({ file }) => !FOREIGN_FILE.test(file));
  const text = lines.slice(frames.at(-1)?.place).find((line) => /^\S/.test(line));
  if (own === undefined || text === undefined) return undefined;
  return new ProgramError(text, `${basename(own.file)}:${own.number}`);
}
