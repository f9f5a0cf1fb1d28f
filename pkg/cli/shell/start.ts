/** Loads the command bundle, which is built from `main.ts`. */
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { requireCached } from '../../runtime/cached-script.ts';
import type * as commands from '../main.ts';

const file = fileURLToPath(new URL('commands.cjs', import.meta.url));

/** A cache that's made from anything but a run lacks most of the functions that commands need. */
const isRun =
  process.argv.slice(1, 3).some((word) => /(?:^|[\\/])run(?:\.js)?$/.test(word)) &&
  !process.argv.some((word) => /^(?:-h|--help|--version|--list.*)$/.test(word));

// oxlint-disable-next-line typescript/no-unsafe-type-assertion
export const { main, serveJobs } = requireCached(file, isRun && isMainThread) as typeof commands;
