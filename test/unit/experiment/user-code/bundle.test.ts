import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { bundle, isSameCode } from '../../../../pkg/experiment/user-code/bundle.ts';
import { LabError } from '../../../../pkg/core/errors.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

describe('bundled user code', () => {
  const folder = temporaryFolders();

  /** Writes a module that imports a second file, in a new temporary folder. */
  function write(text: string): string {
    const file = join(folder(), 'mine.mjs');
    mkdirSync(join(file, '../parts'));
    writeFileSync(join(file, '../parts/best.cjs'), 'module.exports = Math.max;');
    writeFileSync(file, `import best from './parts/best.cjs';\n${text}`);
    return file;
  }

  const bundled = (text: string): string => bundle(write(text), 'protocol.file');

  it('is identical regardless of its folder, which keeps traces reproducible', () => {
    expect(bundled('export default best;')).to.equal(bundled('export default best;'));
  });

  it('counts as changed when a statement changes, but not when a comment does', () => {
    const code = bundled('export default best(1, 2);');
    expect(isSameCode(code, bundled('\n// The larger.\nexport default best(1, 2);'))).to.equal(
      true,
    );
    expect(isSameCode(code, bundled('export default best(1, 3);'))).to.equal(false);
  });

  it('is rejected with the relative path, line, and column of a syntax error', () => {
    const file = write('export default {');
    const place = relative(process.cwd(), file);
    expect(() => bundle(file, 'protocol.file'))
      .to.throw(LabError, `${place}:2:17:`)
      .with.property('code', 'ERR_PROTOCOL');
  });
});
