/** Temporary folders for tests. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'mocha';

/** Returns a function that creates temporary folders, and registers an `after` hook that removes them. */
export function temporaryFolders(): () => string {
  const made: string[] = [];
  after(() => {
    for (const folder of made) rmSync(folder, { recursive: true, force: true });
  });
  return () => {
    // Resolve symbolic links to match the paths that the program reports. On macOS, the temporary folder is behind a
    // link.
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'murmuration-test-')));
    made.push(folder);
    return folder;
  };
}
