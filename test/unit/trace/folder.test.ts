import { existsSync, mkdirSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { linkFolder } from '../../../pkg/trace/folder.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/**
 * A folder name that makes linking fail. It fits within the 255-byte limit on file names, but the longer name of its
 * temporary link doesn't.
 */
const LONGEST = 'x'.repeat(250);

describe('linkFolder', () => {
  const folder = temporaryFolders();

  it("removes the old link when the new one can't be created", () => {
    const top = folder();
    const link = join(top, 'latest');
    for (const name of ['first', LONGEST]) mkdirSync(join(top, name));
    linkFolder(link, join(top, 'first'));
    expect(readlinkSync(link)).to.equal('first');
    linkFolder(link, join(top, LONGEST));
    expect(existsSync(link)).to.equal(false);
    expect(readdirSync(top).toSorted()).to.deep.equal(['first', LONGEST]);
  });
});
