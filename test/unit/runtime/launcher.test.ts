import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { readLastError } from '../../../pkg/runtime/launcher.ts';
import { expectMentions } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('readLastError', () => {
  const folder = temporaryFolders();

  it('returns the error at the end of the log without modifying the log', () => {
    const log = join(folder(), 'n1.log');
    const text = '{"level":"error","event":"leaving","why":"no master"}\n';
    writeFileSync(log, text);
    expectMentions(readLastError(log, 2), 'no master');
    expect(readFileSync(log, 'utf8')).to.equal(text);
  });

  it('returns an empty string when the process exited successfully or was killed', () => {
    const log = join(folder(), 'n1.log');
    writeFileSync(log, '');
    for (const code of [0, null]) expect(readLastError(log, code)).to.equal('');
    expect(readFileSync(log, 'utf8')).to.equal('');
  });

  it("reports the file system error when the log isn't writable", () => {
    // Use a folder as the log path, because even root can't open a folder for writing.
    expectMentions(readLastError(folder(), 1), 'EISDIR');
  });

  it("writes a nonzero exit code to the log when the process logged no error, but doesn't return it as an error", () => {
    const log = join(folder(), 'n1.log');
    writeFileSync(log, '');
    expect(readLastError(log, 70)).to.equal('');
    expectMentions(readFileSync(log, 'utf8'), 70);
    expect(readLastError(log, 0)).to.equal('');
  });
});
