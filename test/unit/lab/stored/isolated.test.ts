import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it } from 'mocha';
import { queryInIsolation } from '../../../../pkg/lab/stored/isolated.ts';
import { expectThrowsLabError } from '../../../support/experiments/refusal.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

describe('queryInIsolation', () => {
  const folder = temporaryFolders();
  const { execPath } = process;
  afterEach(() => {
    process.execPath = execPath;
  });

  for (const [what, code, reason] of [
    ['a module is missing', 'require("absent")', "Cannot find module 'absent'"],
    ['a string is thrown', 'throw "bad" + "luck"', 'badluck'],
    ['it is killed', 'process.kill(process.pid, "SIGKILL")', 'SIGKILL'],
  ] as const) {
    it(`reports why the child process exited when ${what}`, () => {
      const run = folder();
      process.execPath = join(run, 'node');
      const script = `#!/bin/sh\nexec '${execPath}' -e '${code}'\n`;
      writeFileSync(process.execPath, script, { mode: 0o755 });
      expectThrowsLabError(() => queryInIsolation('judge', run), 'ERR_REPORT', reason);
    });
  }
});
