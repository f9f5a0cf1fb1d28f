/** The options of `packCopy` and `unpack`. */
import type { FunctionPort } from './functions.ts';

export interface ValueOptions {
  /** How functions are packed and unpacked. If absent, they are refused with `ERR_CODE_REFUSED`. */
  readonly functions?: FunctionPort;
  /** Replaces a value that cannot be packed with a string such as `[object Promise]`. Default: it is refused. */
  readonly describe?: boolean;
}
