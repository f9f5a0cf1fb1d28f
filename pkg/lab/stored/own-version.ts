/** This process's version. We read it at startup, because another version may be installed while the process runs. */
import { NODE_PROGRAM } from '../../runtime/program.ts';
import { versionOf } from '../control/version.ts';

export const OWN_VERSION = versionOf(NODE_PROGRAM);
