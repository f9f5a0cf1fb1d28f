/**
 * Errors with a stable `code`. There are three kinds: an operational error (`LabError`: a peer, a socket, a
 * timeout), a bad configuration (`ConfigError`) and a bug (`InvariantError`).
 */

/** Something went wrong outside the program's control; the message names what and where. */
export class LabError extends Error {
  /** Stable, for scripts and tests, for example `ERR_FRAME_TOO_BIG`. */
  readonly code: string;
  constructor(code: string, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.name = 'LabError';
    this.code = code;
  }
}

/** One problem in an experiment file. */
export interface ConfigIssue {
  /** The path of the field, such as `agreement.f`; '' for the whole file. */
  readonly path: string;
  /** 1-based line in the file, when the value comes from one. */
  readonly line?: number;
  /** 1-based column, for errors of the file's syntax. */
  readonly column?: number;
  /** Where the value came from when not from the file: `--set agreement.f=9`. */
  readonly source?: string;
  /** The value found, as text. */
  readonly value?: string;
  /** What's wrong and how to fix it. If it starts with `must` or `is missing`, the path is its subject. */
  readonly message: string;
}

/** The experiment's configuration is invalid. Nothing was started or written. */
export class ConfigError extends LabError {
  readonly file: string;
  readonly issues: readonly ConfigIssue[];
  constructor(file: string, issues: readonly ConfigIssue[]) {
    super('ERR_CONFIG', issues.map((issue) => formatIssue(file, issue)).join('\n'));
    this.name = 'ConfigError';
    this.file = file;
    this.issues = issues;
  }
}

/** An invariant of the program is violated, which is a bug. The run cannot be trusted any more. */
export class InvariantError extends Error {
  readonly code = 'ERR_INVARIANT';
  constructor(message: string) {
    super(message);
    this.name = 'InvariantError';
  }
}

/**
 * Asserts that `condition` holds.
 * @throws {InvariantError} when it does not. The error is caught only to end the run.
 */
export function invariant(condition: unknown, message: string): asserts condition {
  if (condition === false || condition === undefined || condition === null || condition === 0) {
    throw new InvariantError(message);
  }
}

function formatIssue(file: string, issue: ConfigIssue): string {
  const { path, value, message } = issue;
  const inFile = [file, issue.line, issue.column].filter((part) => part !== undefined).join(':');
  const place = issue.source ?? inFile;
  if (path === '') return `${place}: ${message}`;
  if (!/^(?:must|is missing)\b/.test(message))
    return `${place}: ${path}${value === undefined ? '' : ` = ${value}`}: ${message}`;
  const got = value === undefined ? '' : `, but got ${value}`;
  return `${place}: ${path} ${message.replace(/\.(?= [A-Z])|\.?$/, () => `${got}.`)}`;
}

/**
 * The message of any thrown value; never empty. An `AggregateError`, which Node throws when a name has several
 * addresses and none answers, has no message of its own, so those of its parts are joined.
 */
export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return thrownText(error);
  if (error.message !== '') return error.message;
  const parts: readonly unknown[] = error instanceof AggregateError ? error.errors : [];
  const texts = new Set(parts.map(errorText));
  if (texts.size > 0) return [...texts].join('; ');
  const code = errorCode(error);
  return code === UNKNOWN_CODE ? error.name || 'Error' : code;
}

/** Any value can be thrown, including one whose conversion to a string is empty or throws. */
function thrownText(value: unknown): string {
  try {
    return String(value) || 'an empty text was thrown';
  } catch {
    return 'something without a text was thrown';
  }
}

const UNKNOWN_CODE = 'ERR_UNKNOWN';

/** The stable code of anything that was thrown: ours, Node's (`ECONNREFUSED`), or `ERR_UNKNOWN`. */
export function errorCode(error: unknown): string {
  // In a context of `node:vm`, such as jest's, the errors of Node's own modules are no instances of `Error`.
  const isError =
    error instanceof Error || Object.prototype.toString.call(error) === '[object Error]';
  const code: unknown = isError ? Reflect.get(Object(error), 'code') : undefined;
  return typeof code === 'string' ? code : UNKNOWN_CODE;
}

const FILE_LIMIT =
  'This process may not open as many files as it needs; raise the limit: ulimit -n 1024';
const DISK_FULL = 'Make room on the disk, or write to another one';

/** Remedies for exhausted system resources, which only the user can provide, by error code. */
const REMEDIES: ReadonlyMap<string, string> = new Map([
  ['EMFILE', FILE_LIMIT],
  ['ENFILE', FILE_LIMIT],
  ['ENOSPC', DISK_FULL],
  ['EDQUOT', DISK_FULL],
  ['EFBIG', 'A file may not become as large as this; raise the limit: ulimit -f unlimited'],
  ['EROFS', 'Write to a disk that can be written to'],
]);

/** Advice for an error that the machine caused, such as a full disk; undefined for any other error. */
export function remedyFor(error: unknown): string | undefined {
  return REMEDIES.get(errorCode(error));
}
