/**
 * `maelstrom serve`: prints where the results are. Maelstrom serves them as web pages, but here they are plain files.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { EXIT } from '../exit-codes.ts';
import { isHelpOrVersion } from '../parser.ts';
import { parseOptions } from './options.ts';

const OPTIONS = {
  host: { type: 'string', alias: 'b', requiresArg: true, describe: 'No effect here', hidden: true },
  port: { type: 'number', alias: 'p', requiresArg: true, describe: 'No effect here', hidden: true },
} as const;

export async function serveCommand(argv: readonly string[], script: string): Promise<number> {
  const usage = '$0\n\nSays where the results of runs are. They are files that a browser opens.';
  const args = await parseOptions(argv, script, { spec: OPTIONS, usage });
  if (isHelpOrVersion(args)) return EXIT.pass;
  const store = resolve('store');
  process.stdout.write(
    existsSync(store)
      ? `No server is needed: the results are files in ${store}.\n` +
          `Open that of the last run in a browser: ${resolve(store, 'latest/report.html')}\n`
      : `There are no results yet: runs write them to ${store}.\n`,
  );
  return EXIT.pass;
}
