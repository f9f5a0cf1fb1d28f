import { expect } from 'chai';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createStoreFolder } from '../../../../pkg/maelstrom/workbench/store.ts';
import type { Mention } from '../../../support/facts.ts';
import { expectThrowsLabError } from '../../../support/experiments/refusal.ts';

const NOW = new Date(2026, 10, 20, 14, 25, 1, 123);
const NAME = '20261120T142501.123';

function refused(out: string, ...told: readonly Mention[]): void {
  expectThrowsLabError(() => createStoreFolder('echo', out, NOW), 'ERR_RUN_FOLDER', ...told);
}

describe('createStoreFolder', () => {
  const home = process.cwd();
  let top: string;

  beforeEach(() => {
    top = realpathSync(mkdtempSync(join(tmpdir(), 'murmuration-store-')));
    process.chdir(top);
  });

  afterEach(() => {
    process.chdir(home);
    rmSync(top, { recursive: true });
  });

  it('creates a new folder for each run, even within the same millisecond', () => {
    const first = createStoreFolder('echo', undefined, NOW);
    const second = createStoreFolder('echo', undefined, NOW);
    expect(first.path).to.equal(join(top, 'store', 'echo', NAME));
    expect(second.path).to.equal(join(top, 'store', 'echo', `${NAME}-2`));
    expect(readdirSync(first.path)).to.deep.equal(['node-logs']);
  });

  it('creates the "current" symlink immediately, but "latest" only when linkLatest() is called', () => {
    const folder = createStoreFolder('echo', undefined, NOW);
    expect(readlinkSync('store/current')).to.equal(join('echo', NAME));
    expect(existsSync('store/latest')).to.equal(false);
    folder.linkLatest();
    expect(readlinkSync('store/latest')).to.equal(join('echo', NAME));
    expect(readlinkSync('store/echo/latest')).to.equal(NAME);
  });

  it('uses an explicit output path without creating the "store" folder', () => {
    const folder = createStoreFolder('echo', 'a/b', NOW);
    folder.linkLatest();
    expect(folder.logs).to.equal(join(top, 'a', 'b', 'node-logs'));
    expect(readdirSync('.')).to.deep.equal(['a']);
  });

  it('rejects an output path that is a file or a nonempty folder', () => {
    mkdirSync('full');
    writeFileSync('full/mine', '');
    refused('full', join(top, 'full'));
    refused('full/mine', 'ENOTDIR');
    expect(readdirSync('full')).to.deep.equal(['mine']);
  });

  if (existsSync('/proc/self')) {
    it("rejects an output path where a folder can't be created", () => {
      refused('/proc/x/y', '/proc/x/y', 'ENOENT');
    });
  }
});
