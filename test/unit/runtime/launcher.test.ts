import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { readLastError } from '../../../pkg/runtime/launcher.ts';
import { expectTold } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('the last words of a process', () => {
  const folder = temporaryFolders();

  it('are the error at the end of its log, which stays as it is', () => {
    const log = join(folder(), 'n1.log');
    const text = '{"level":"error","event":"leaving","why":"no master"}\n';
    writeFileSync(log, text);
    expectTold(readLastError(log, 2), 'no master');
    expect(readFileSync(log, 'utf8')).to.equal(text);
  });

  it('are not asked for when it has done its work, or was killed', () => {
    const log = join(folder(), 'n1.log');
    writeFileSync(log, '');
    for (const code of [0, null]) expect(readLastError(log, code)).to.equal('');
    expect(readFileSync(log, 'utf8')).to.equal('');
  });

  it('say so when nobody can write into its log', () => {
    // A folder in place of the log can be opened by nobody, not even by the superuser.
    expectTold(readLastError(folder(), 1), 'EISDIR');
  });

  it('are noted in its log when it had none, and are not taken for those of the next process', () => {
    const log = join(folder(), 'n1.log');
    writeFileSync(log, '');
    expect(readLastError(log, 70)).to.equal('');
    expectTold(readFileSync(log, 'utf8'), 70);
    expect(readLastError(log, 0)).to.equal('');
  });
});
