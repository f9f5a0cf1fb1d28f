/**
 * Gives the tests and the processes that they start a temporary home folder, because commands keep a secret there.
 * Loaded by `test/mocha/base.cjs`.
 */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, join } from 'node:path';

const PREFIX = 'murmuration-home-';

// Mocha's workers inherit the folder.
if (!basename(homedir()).startsWith(PREFIX)) {
  const { env } = process;
  // Python and npm still need the user's packages and settings.
  env['PYTHONUSERBASE'] ??= join(homedir(), '.local');
  env['npm_config_userconfig'] ??= join(homedir(), '.npmrc');
  env['npm_config_cache'] ??= join(homedir(), '.npm');
  const home = realpathSync(mkdtempSync(join(tmpdir(), PREFIX)));
  Object.assign(env, { HOME: home, USERPROFILE: home });
  process.on('exit', () => rmSync(home, { recursive: true, force: true }));
}
