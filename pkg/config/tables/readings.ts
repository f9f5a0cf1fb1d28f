/** Chooses among the possible interpretations of a data file, and reports an error if they disagree. */
import { ConfigError } from '../../core/errors.ts';
import { readTextFile } from '../text-file.ts';

/** A problem with a data file. The message is printed after the file name. */
export interface TableError {
  readonly message: string;
}

/** The file is invalid under the interpretation being tried. */
export class DataFileError extends Error {}

/** The file is valid, but the result depends on a setting that the user has to choose. */
export class AmbiguousFileError extends DataFileError {}

/** Passes a file's text to `read`, with its line endings and accents normalized. */
export function readDataFile<T>(file: string, read: (text: string) => T): T | TableError {
  try {
    return read(readTextFile(file).replaceAll(/\r\n?/g, '\n').normalize());
  } catch (error) {
    if (error instanceof DataFileError) return { message: error.message };
    if (error instanceof ConfigError) return { message: error.issues[0]?.message ?? error.message };
    throw error;
  }
}

export interface FileReading<T> {
  /** The settings that select this interpretation, such as `delimiter: comma`. */
  readonly settings: string;
  /** @throws {DataFileError} if the file is invalid under this interpretation. */
  readonly read: () => T;
}

/**
 * Returns the result that all valid interpretations agree on.
 * @param readings The interpretations, most likely first. If none is valid, the first one's error is reported.
 * @param numbersOf Extracts the part of a result that the interpretations must agree on.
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
  if (first === undefined) throw question ?? errors[0] ?? new DataFileError('The file is empty.');
  if (question !== undefined)
    throw new AmbiguousFileError(
      `${question.message} To split the file into cells differently, set ${first.settings}.`,
    );
  const textOf = (result: T): string => JSON.stringify(numbersOf(result));
  const rival = others.find(({ result }) => textOf(result) !== textOf(first.result));
  if (rival === undefined) return first.result;
  throw new AmbiguousFileError(
    `The file can be read in two ways that give different numbers. Set {file: ..., ${first.settings}} or {file: ..., ${rival.settings}}.`,
  );
}

const CELL_CHARS_SHOWN = 40;

/** Formats a cell for an error message. */
export function cellText(cell = ''): string {
  if (cell === '') return 'an empty cell';
  return `"${cell.length > CELL_CHARS_SHOWN ? `${cell.slice(0, CELL_CHARS_SHOWN)}...` : cell}"`;
}
