/** This process's version. It's read at startup, because a different version may be installed while it's running. */
import { NODE_PROGRAM } from '../runtime/program.ts';
import { versionOf } from './control/version.ts';

export const OWN_VERSION = versionOf(NODE_PROGRAM);
