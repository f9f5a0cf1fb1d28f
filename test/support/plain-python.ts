/**
 * Makes `python3` start the interpreter directly. A version manager such as pyenv puts a shim in front of it, which
 * costs more than the interpreter does, and the tests start thousands. Loaded by `test/mocha/base.cjs`.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { shellWord } from '../../pkg/core/shell-word.ts';

// Mocha's workers inherit the folder, which is in the temporary home.
const bin = join(homedir(), 'bin');
if (process.platform !== 'win32' && !existsSync(bin)) {
  mkdirSync(bin);
  const { status, stdout } = spawnSync('python3', ['-c', 'import sys; print(sys.executable)']);
  if (status === 0) {
    const script = `#!/bin/sh\nexec ${shellWord(String(stdout).trim())} "$@"\n`;
    writeFileSync(join(bin, 'python3'), script, { mode: 0o755 });
    process.env['PATH'] = `${bin}${delimiter}${process.env['PATH']}`;
  }
}
