/** The commands that need a temporary folder, when `TMPDIR` names one that doesn't exist. */
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

describe('a missing temporary folder', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => void (bench = new ProcessWorkspace()));
  afterEach(() => bench.clear());

  for (const args of [
    ['test', '-w', 'echo', '--bin', join(REPO_ROOT, 'cmd/glomers/echo.js')],
    ['compare'],
  ]) {
    it(`is reported by "maelstrom ${args[0]}"`, async () => {
      const command = bench.lab('maelstrom', args, { env: { TMPDIR: bench.path('gone') } });
      expect((await command.end()).code, command.transcript()).to.equal(2);
      expectMentions(command.stderr, 'TMPDIR', bench.path('gone'));
    });
  }
});
