/** The exit codes that all commands use. Scripts depend on them, so they must not change. */
import type { Verdict } from '../checkers/check.ts';

export const EXIT = {
  pass: 0,
  fail: 1,
  unknown: 2,
  /** The command line is invalid. */
  usage: 64,
  /** The experiment file is invalid. */
  config: 65,
  /** A bug or an unexpected error. */
  internal: 70,
} as const satisfies Record<Verdict | 'usage' | 'config' | 'internal', number>;
