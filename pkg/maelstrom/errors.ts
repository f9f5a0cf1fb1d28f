/**
 * The Maelstrom protocol's error codes. A definite error means that the operation didn't happen. After an indefinite
 * error, the operation may or may not have happened. Source: Maelstrom, `resources/errors.edn`.
 */
import type { Body } from './message.ts';

interface ErrorKind {
  readonly code: number;
  readonly definite: boolean;
}

export const ERROR_KINDS = {
  timeout: { code: 0, definite: false },
  'node-not-found': { code: 1, definite: true },
  'not-supported': { code: 10, definite: true },
  'temporarily-unavailable': { code: 11, definite: true },
  'malformed-request': { code: 12, definite: true },
  crash: { code: 13, definite: false },
  abort: { code: 14, definite: true },
  'key-does-not-exist': { code: 20, definite: true },
  'key-already-exists': { code: 21, definite: true },
  'precondition-failed': { code: 22, definite: true },
  'txn-conflict': { code: 30, definite: true },
} as const satisfies Readonly<Record<string, ErrorKind>>;

export type ErrorName = keyof typeof ERROR_KINDS;

/** Returns the body of an error response, without `in_reply_to`. */
export function errorBody(name: ErrorName, text: string): Body {
  return { type: 'error', code: ERROR_KINDS[name].code, text };
}
