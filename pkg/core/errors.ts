/**
 * Errors with a stable `code`: `LabError` for operational errors (such as a failed peer, socket, or timeout),
 * `ConfigError` for invalid configurations, and `InvariantError` for bugs.
 */
import { propertiesOf } from './json.ts';

/** An operational error, outside the program's control. The message says what went wrong and where. */
export class LabError extends Error {
  /** A stable identifier for scripts and tests, such as `ERR_FRAME_TOO_BIG`. */
  readonly code: string;
  constructor(code: string, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.name = 'LabError';
    this.code = code;
  }
}

/** One problem in an experiment file. */
export interface ConfigIssue {
  /** The setting's path, such as `agreement.f`. Empty if the issue concerns the whole file. */
  readonly path: string;
  /** The 1-based line number, if the value came from a file. */
  readonly line?: number;
  /** The 1-based column number, for syntax errors. */
  readonly column?: number;
  /** Where the value came from, if not from the file. For example, `--set agreement.f=9`. */
  readonly source?: string;
  /** The offending value, formatted as a string. */
  readonly value?: string;
  /** What's wrong and how to fix it. If the message starts with `must` or `is missing`, its subject is `path`. */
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

/** An internal invariant was violated. This is a bug, and the run can no longer be trusted. */
export class InvariantError extends Error {
  readonly code = 'ERR_INVARIANT';
  constructor(message: string) {
    super(message);
    this.name = 'InvariantError';
  }
}

/** Throws an `InvariantError` unless `condition` holds. Catch the error only to end the run. */
export function invariant(condition: unknown, message: string): asserts condition {
  if (condition === false || condition === undefined || condition === null || condition === 0) {
    throw new InvariantError(message);
  }
}

function formatIssue(file: string, issue: ConfigIssue): string {
  const inFile = [file, issue.line, issue.column].filter((part) => part !== undefined).join(':');
  return `${issue.source ?? inFile}: ${describeIssue(issue)}`;
}

/** Describes an issue without its location: `network.loss must be less than 1, but got 5.` */
export function describeIssue({ path, value, message }: ConfigIssue): string {
  if (path === '') return message;
  if (!/^(?:must|is missing)\b/.test(message))
    return `${path}${value === undefined ? '' : ` = ${value}`}: ${message}`;
  const got = value === undefined ? '' : `, but got ${value}`;
  return `${path} ${message.replace(/\.(?= [A-Z])|\.?$/, () => `${got}.`)}`;
}

/**
 * Returns a nonempty message for any thrown value. If a host has several addresses and all of them fail, Node.js throws
 * an `AggregateError` with no message, so we join the messages of the underlying errors.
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

/** Converts a thrown value to a string. Handles values whose string conversion throws or returns an empty string. */
function thrownText(value: unknown): string {
  try {
    return String(value) || 'An empty string was thrown';
  } catch {
    return "The thrown value can't be converted to a string";
  }
}

const UNKNOWN_CODE = 'ERR_UNKNOWN';

/** Returns the stable code of any thrown value: our own code, a Node.js code (`ECONNREFUSED`), or `ERR_UNKNOWN`. */
export function errorCode(error: unknown): string {
  // In a `node:vm` context, such as Jest's, errors from Node.js built-in modules fail `instanceof Error`.
  const isError =
    error instanceof Error || Object.prototype.toString.call(error) === '[object Error]';
  const code: unknown = isError ? propertiesOf(error)['code'] : undefined;
  return typeof code === 'string' ? code : UNKNOWN_CODE;
}

const FILE_LIMIT =
  'The process ran out of file descriptors. To raise the limit, run: ulimit -n 1024';
const DISK_FULL = 'Free up some disk space, or write to a different disk';

/** Suggested fixes for system resource errors, by error code. Only the user can fix these. */
const SUGGESTED_FIXES: ReadonlyMap<string, string> = new Map([
  ['EMFILE', FILE_LIMIT],
  ['ENFILE', FILE_LIMIT],
  ['ENOSPC', DISK_FULL],
  ['EDQUOT', DISK_FULL],
  ['EFBIG', 'The file exceeds the size limit. To raise the limit, run: ulimit -f unlimited'],
  ['EROFS', 'The file system is read-only. Choose a writable location'],
]);

/** Returns a suggested fix for a system error, such as a full disk, or undefined for any other error. */
export function suggestedFixFor(error: unknown): string | undefined {
  return SUGGESTED_FIXES.get(errorCode(error));
}

/** Returns undefined if `read` throws. */
export function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
