/** The exit codes that all commands use. Scripts depend on them, so they must not change. */
import type { Verdict } from '../../checkers/check.ts';

export const EXIT = {
  /** Also used for `--help`, `--print-scripts`, and a manually started node that stayed until the run ended. */
  pass: 0,
  fail: 1,
  /** The run was inconclusive, or the environment was at fault, as with a protocol file that can't be loaded. */
  unknown: 2,
  /** The command line is invalid. */
  usage: 64,
  /** The experiment file is invalid. */
  config: 65,
  /** A bug or an unexpected error. */
  internal: 70,
} as const satisfies Record<Verdict | 'usage' | 'config' | 'internal', number>;
