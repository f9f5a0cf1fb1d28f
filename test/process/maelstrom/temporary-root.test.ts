/** The commands that need a temporary folder, when `TMPDIR` names one that doesn't exist. */
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { expectTold } from '../../support/facts.ts';
import { Bench } from '../../support/processes/lab-process.ts';
import { TOP } from '../../support/repository.ts';

describe('a missing temporary folder', () => {
  let bench: Bench;
  beforeEach(() => void (bench = new Bench()));
  afterEach(() => bench.clear());

  for (const args of [
    ['test', '-w', 'echo', '--bin', join(TOP, 'cmd/glomers/echo.js')],
    ['compare'],
  ]) {
    it(`is reported by maelstrom ${args[0]}`, async () => {
      const command = bench.lab('maelstrom', args, { env: { TMPDIR: bench.path('gone') } });
      expect((await command.end()).code, command.transcript()).to.equal(2);
      expectTold(command.stderr, 'TMPDIR', bench.path('gone'));
    });
  }
});
