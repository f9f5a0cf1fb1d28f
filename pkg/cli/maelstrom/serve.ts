/** `maelstrom serve`: prints where the results are. Maelstrom serves results over HTTP, but ours are plain files. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { EXIT } from '../shell/exit-codes.ts';
import { isHelpOrVersion } from '../options/parser.ts';
import { parseOptions } from './options.ts';

const OPTIONS = {
  host: { type: 'string', alias: 'b', requiresArg: true, describe: 'Ignored', hidden: true },
  port: { type: 'number', alias: 'p', requiresArg: true, describe: 'Ignored', hidden: true },
} as const;

export async function serveCommand(argv: readonly string[], script: string): Promise<number> {
  const usage = '$0\n\nShow where the results are stored. You can open them directly in a browser.';
  const args = await parseOptions(argv, script, { spec: OPTIONS, usage });
  if (isHelpOrVersion(args)) return EXIT.pass;
  const store = resolve('store');
  process.stdout.write(
    existsSync(store)
      ? `You don't need a server. The results are plain files in ${store}.\n` +
          `To see the latest run, open this file in a browser: ${resolve(store, 'latest/report.html')}\n`
      : `No results yet. Run a test, and its results will be written to ${store}.\n`,
  );
  return EXIT.pass;
}
