/** The script that each node process runs. Modules that are bundled into that script must not import this file. */
import { packageFile } from './files.ts';

/** The script that the build generates from `lab/node/start.ts`. It runs the bundle of `lab/node/main.ts`. */
export const NODE_PROGRAM = packageFile('#lib/node.cjs');
