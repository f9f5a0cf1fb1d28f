/** What a custom rule or attacker looks like to us, in any language. */
import type { Random } from '../../core/random.ts';

/** How a kind of experiment calls its rules or attackers. */
export interface Signature {
  readonly noun: 'rule' | 'attacker';
  /** The name of the argument that comes before the context, if there is one. */
  readonly first?: string;
  /** The names in the context, most useful first. */
  readonly fields: readonly string[];
}

/** An attacker's context has the same fields on numbers and on points. */
export const ATTACK_FIELDS = [
  'round',
  'to',
  'self',
  'value',
  'heard',
  'heardFrom',
  'graph',
  'n',
  'f',
  'settings',
];

/** A bundled file that defines a function. */
export interface FunctionSource extends Signature {
  readonly code: string;
  /** Identifies the function in errors that have no line number. */
  readonly file: string;
}

export interface FunctionCall {
  /** The node that calls. */
  readonly self: string;
  /** Returns new arguments each time, because the function might modify them. The last one is the context. */
  readonly args: () => readonly unknown[];
  readonly describe: () => string;
  /** Creates the stream behind the language's random numbers. */
  readonly stream: () => Random;
  /** Receives what the function prints. A call that only predicts a round has none. */
  readonly log?: ((text: string) => void) | undefined;
}

export interface Returned {
  readonly value: unknown;
  /** Whether the value's type holds 32-bit floats. */
  readonly isSingle: boolean;
}

/** The user's code threw or didn't return. */
export class FunctionFailure extends Error {
  /** The location, as `file:line`. */
  readonly where: string | undefined;

  constructor({ text, where }: { readonly text: string; readonly where?: string | undefined }) {
    super(text);
    this.where = where;
  }
}

/** A function with its own top-level variables. */
export interface FunctionCopy {
  /** The location in the user's file where the function starts. */
  readonly place: string;
  /** What the language calls null. */
  readonly nothing: string;
  /** @param exported The default export from a fresh evaluation of a script. */
  copy(exported?: unknown): FunctionCopy;
  /** @throws {FunctionFailure} */
  call(call: FunctionCall): Returned;
  /** Repeats a call that the simulator had to stop, and returns the line where it loops. */
  findLoop?(call: FunctionCall): string | undefined;
}
