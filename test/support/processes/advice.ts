/** Runs the command that an error message suggests, the way a user would. */
import { execSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';

/** Creates a subfolder whose name has to be quoted in a shell. */
export function awkwardFolderIn(parent: string): string {
  const path = join(parent, "Ada's lab (2)");
  mkdirSync(path);
  return path;
}

/** Passes the command that follows "run:" to a shell, exactly as printed. */
export function runSuggestedCommand(message: string): void {
  const [, command = ''] = /run: (.+)$/m.exec(message) ?? [];
  expect(command, message).to.not.equal('');
  execSync(command, { stdio: 'pipe' });
}
