import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, describe, it } from 'mocha';
import { withTemporaryFolder } from '../../../../pkg/lab/folder/temporary-folder.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const handlerCounts = (): readonly number[] =>
  ['SIGINT', 'SIGTERM', 'SIGHUP'].map((signal) => process.listenerCount(signal));

describe('withTemporaryFolder', () => {
  const folder = temporaryFolders();
  const usual = process.env['TMPDIR'];

  afterEach(() => {
    if (usual === undefined) delete process.env['TMPDIR'];
    else process.env['TMPDIR'] = usual;
  });

  it("leaves no signal handlers behind when the folder can't be created", async () => {
    const before = handlerCounts();
    process.env['TMPDIR'] = join(folder(), 'missing');
    const error = await withTemporaryFolder(() => Promise.resolve()).catch((why: unknown) => why);
    expect(error).to.have.property('code', 'ERR_TMPDIR');
    expect(handlerCounts()).to.deep.equal(before);
  });
});
