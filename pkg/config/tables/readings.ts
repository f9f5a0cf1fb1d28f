/** Chooses among the possible readings of a data file, without ever guessing between different results. */
import { ConfigError } from '../../core/errors.ts';
import { readTextFile } from '../text-file.ts';

/** What is wrong with a file. The message continues the file's name. */
export interface TableError {
  readonly message: string;
}

/** The file doesn't fit a reading. */
export class DataFileError extends Error {}

/** The file fits a reading, but the result depends on a setting that the user has to choose. */
export class AmbiguousFileError extends DataFileError {}

/** Passes a file's text to `read`, with its line endings normalized. */
export function readDataFile<T>(file: string, read: (text: string) => T): T | TableError {
  try {
    return read(readTextFile(file).replaceAll(/\r\n?/g, '\n'));
  } catch (error) {
    if (error instanceof DataFileError) return { message: error.message };
    if (error instanceof ConfigError) return { message: error.issues[0]?.message ?? error.message };
    throw error;
  }
}

export interface FileReading<T> {
  /** The settings that select this reading, such as `delimiter: comma`. */
  readonly settings: string;
  /** @throws {DataFileError} if this reading doesn't explain the file. */
  readonly read: () => T;
}

/**
 * Returns the result that all fitting readings agree on.
 * @param readings The most likely first. If none fits, its error is the one reported.
 * @param numbersOf The part of a result that readings have to agree on.
 */
export function agreedResult<T>(
  readings: readonly FileReading<T>[],
  numbersOf: (result: T) => unknown,
): T {
  const results: { readonly settings: string; readonly result: T }[] = [];
  const errors: DataFileError[] = [];
  for (const { settings, read } of readings) {
    try {
      results.push({ settings, result: read() });
    } catch (error) {
      if (!(error instanceof DataFileError)) throw error;
      errors.push(error);
    }
  }
  const [first, ...others] = results;
  const question = errors.find((error) => error instanceof AmbiguousFileError);
  if (first === undefined) throw question ?? errors[0] ?? new DataFileError('is empty');
  if (question !== undefined)
    throw new AmbiguousFileError(
      `${question.message}. If its cells aren't separated that way, set ${first.settings}`,
    );
  const textOf = (result: T): string => JSON.stringify(numbersOf(result));
  const rival = others.find(({ result }) => textOf(result) !== textOf(first.result));
  if (rival === undefined) return first.result;
  throw new AmbiguousFileError(
    `can be read in two ways that give different numbers; set {file: ..., ${first.settings}} or {file: ..., ${rival.settings}}`,
  );
}

const CELL_CHARS_SHOWN = 40;

/** A cell as a message shows it. */
export function cellText(cell = ''): string {
  if (cell === '') return 'an empty cell';
  return `"${cell.length > CELL_CHARS_SHOWN ? `${cell.slice(0, CELL_CHARS_SHOWN)}...` : cell}"`;
}
