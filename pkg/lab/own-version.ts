/** The version of this process. It is read at startup, because another version may be installed while it runs. */
import { NODE_PROGRAM } from '../runtime/program.ts';
import { versionOf } from './control/version.ts';

export const OWN_VERSION = versionOf(NODE_PROGRAM);
