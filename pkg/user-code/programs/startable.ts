/** Checks that a protocol's program can start on this machine. */
import { existsSync, statSync } from 'node:fs';
import { LabError } from '../../core/errors.ts';
import { shellWord } from '../../core/shell-word.ts';
import { refuseProgramsOnWindows } from '../../core/windows.ts';
import { canRun } from '../../runtime/executables.ts';

/** @throws {LabError} `ERR_PROTOCOL` if the program doesn't exist or isn't executable. */
export function assertStartable([name = '', ...args]: readonly string[]): void {
  // This is the placeholder that `validateChallenge` uses.
  if (name === process.execPath && args.length === 0) return;
  refuseProgramsOnWindows();
  if (canRun(name)) return;
  let reason = "doesn't exist.";
  if (name.includes('/') && existsSync(name))
    reason = statSync(name).isDirectory()
      ? 'is a folder. Name the executable instead.'
      : `isn't executable. To fix it, run: chmod +x ${shellWord(name)}`;
  throw new LabError('ERR_PROTOCOL', `protocol.program: ${name} ${reason}`);
}
