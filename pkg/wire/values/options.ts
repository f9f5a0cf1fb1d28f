/** The options for `packCopy` and `unpack`. */
import type { FunctionPort } from './functions.ts';

export interface ValueOptions {
  /** How to pack and unpack functions. By default, they're rejected with `ERR_CODE_REFUSED`. */
  readonly functions?: FunctionPort;
  /** Whether to replace a value that can't be packed with a string such as `[object Promise]`. Default: throw. */
  readonly describe?: boolean;
}
