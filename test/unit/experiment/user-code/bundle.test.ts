import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { bundle, isSameCode } from '../../../../pkg/experiment/user-code/bundle.ts';
import { LabError } from '../../../../pkg/core/errors.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

describe('the code of a user', () => {
  const folder = temporaryFolders();

  /** A file that imports another one, in a folder of its own. */
  function write(text: string): string {
    const file = join(folder(), 'mine.mjs');
    mkdirSync(join(file, '../parts'));
    writeFileSync(join(file, '../parts/best.cjs'), 'module.exports = Math.max;');
    writeFileSync(file, `import best from './parts/best.cjs';\n${text}`);
    return file;
  }

  const bundled = (text: string): string => bundle(write(text), 'protocol.file');

  it('is the same wherever it lies, so that traces of a seed are', () => {
    expect(bundled('export default best;')).to.equal(bundled('export default best;'));
  });

  it('is other code when it does something else, not when it has another comment', () => {
    const code = bundled('export default best(1, 2);');
    expect(isSameCode(code, bundled('\n// The larger.\nexport default best(1, 2);'))).to.equal(
      true,
    );
    expect(isSameCode(code, bundled('export default best(1, 3);'))).to.equal(false);
  });

  it('is refused with the place of the mistake, as seen from here', () => {
    const file = write('export default {');
    const place = relative(process.cwd(), file);
    expect(() => bundle(file, 'protocol.file'))
      .to.throw(LabError, `${place}:2:17:`)
      .with.property('code', 'ERR_PROTOCOL');
  });
});
