/** The secret of processes that are started by hand: a file that only its owner can read. */
import { randomBytes } from 'node:crypto';
import { existsSync, linkSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SECRET_CHARACTERS_MIN, freshSecret } from '../../runtime/secret.ts';
import { LabError, errorCode, errorText } from '../../core/errors.ts';

/**
 * Reads the secret, and creates the default file if it is missing. Whichever process comes first
 * creates it, so the processes can be started in any order.
 *
 * @param secretFile The file; undefined: `.murmuration-secret` beside the experiment's file.
 * @param warn Called when others on this machine can read the file.
 * @throws {LabError} `ERR_SECRET`.
 */
export function readSecret(
  secretFile: string | undefined,
  configFile: string,
  warn: (text: string) => void = (text) => void process.stderr.write(`${text}\n`),
): string {
  const file = secretFile ?? join(dirname(configFile), '.murmuration-secret');
  if (secretFile === undefined) writeSecret(file);
  let secret: string;
  try {
    secret = readFileSync(file, 'utf8').trim();
  } catch (error) {
    throw new LabError('ERR_SECRET', `cannot read the secret ${file}: ${errorText(error)}`);
  }
  if (secret.length < SECRET_CHARACTERS_MIN) {
    throw new LabError(
      'ERR_SECRET',
      `the secret in ${file} is shorter than ${SECRET_CHARACTERS_MIN} characters`,
    );
  }
  if (isSharedWithOthers(file))
    warn(`others can read the secret in ${file}; chmod 600 ${file} makes it private`);
  return secret;
}

/** Whether other users have access to the file. Windows has no such permission bits, and reports them as set. */
function isSharedWithOthers(file: string): boolean {
  return process.platform !== 'win32' && (statSync(file).mode & 0o077) !== 0;
}

/**
 * Writes a fresh secret into a file that only its owner can read, unless the file exists. The file appears
 * atomically, so that a process that starts at the same moment never reads half of it.
 */
export function writeSecret(file: string): void {
  if (existsSync(file)) return;
  const draft = `${file}.${randomBytes(6).toString('hex')}`;
  try {
    writeFileSync(draft, `${freshSecret()}\n`, { mode: 0o600 });
    linkSync(draft, file);
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return;
    throw new LabError('ERR_SECRET', `cannot write the secret ${file}: ${errorText(error)}`);
  } finally {
    rmSync(draft, { force: true });
  }
}
