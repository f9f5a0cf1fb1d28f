/** Loads the command bundle, which is built from `main.ts`. */
import { fileURLToPath } from 'node:url';
import { requireCached } from '../../runtime/cached-script.ts';
import type * as commands from '../main.ts';

const file = fileURLToPath(new URL('commands.cjs', import.meta.url));

// oxlint-disable-next-line typescript/no-unsafe-type-assertion
export const { main, serveJobs } = requireCached(file) as typeof commands;
