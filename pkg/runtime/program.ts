/**
 * The program file of a node process. Modules that are bundled into it must not import this one.
 */
import { packageFile } from './files.ts';

/** The script that the build generates from `lab/node/start.ts`. It runs the bundle of `lab/node/main.ts`. */
export const NODE_PROGRAM = packageFile('#lib/node.cjs');
