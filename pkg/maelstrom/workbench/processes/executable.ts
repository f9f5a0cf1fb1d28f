/** Finds the program of the nodes, and explains why it cannot be started. */
import {
  accessSync,
  closeSync,
  constants,
  openSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { extname, resolve } from 'node:path';
import { errorCode, errorText, LabError } from '../../../core/errors.ts';

/** Enough for the first line of any script. */
const HEAD_BYTES = 256;

/** Interpreters by file extension, for the suggested remedy. */
const INTERPRETERS: Readonly<Record<string, string>> = {
  '.js': 'node',
  '.mjs': 'node',
  '.cjs': 'node',
  '.py': 'python3',
  '.rb': 'ruby',
  '.sh': 'sh',
  '.pl': 'perl',
};

/**
 * @param bin As the user typed it, relative to the current folder.
 * @returns the canonical path.
 * @throws {LabError} `ERR_BIN`, with the remedy.
 */
export function findExecutable(bin: string): string {
  const path = canonicalPath(bin);
  if (!statSync(path).isFile()) throw binError(`${bin} is a folder; name the program in it`);
  try {
    accessSync(path, constants.X_OK);
  } catch {
    throw binError(`${bin} is not executable; run: chmod +x ${bin}`);
  }
  checkShebang(bin, path);
  return path;
}

function canonicalPath(bin: string): string {
  try {
    return realpathSync(resolve(bin));
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') throw binError(`${bin}: ${errorText(error)}`);
    throw binError(`there is no file ${resolve(bin)}; --bin is relative to the current folder`);
  }
}

/** Checks that a script names its interpreter in the first line, without which the system cannot start it. */
function checkShebang(bin: string, path: string): void {
  const interpreter = INTERPRETERS[extname(path)];
  const head = readHead(path);
  if (!head.startsWith('#!')) {
    if (interpreter === undefined) return;
    throw binError(
      `${bin} is a script without an interpreter; its first line must be: #!/usr/bin/env ${interpreter}`,
    );
  }
  const [line = ''] = head.split('\n');
  if (line.endsWith('\r')) {
    throw binError(
      `the first line of ${bin} ends with a carriage return; save it with Unix line ends`,
    );
  }
}

function readHead(path: string): string {
  const file = openSync(path, 'r');
  try {
    const buffer = Buffer.alloc(HEAD_BYTES);
    return buffer.toString('latin1', 0, readSync(file, buffer));
  } finally {
    closeSync(file);
  }
}

function binError(message: string): LabError {
  return new LabError('ERR_BIN', message);
}
