import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import { FolderLock } from '../../../../pkg/lab/folder/folder-lock.ts';
import { expectThrowsLabError } from '../../../support/experiments/refusal.ts';

describe('FolderLock', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'murmuration-lock-'));
  });
  after(() => rmSync(folder, { recursive: true }));

  it('allows one holder at a time and removes its file on release', () => {
    const path = join(folder, 'a');
    const lock = FolderLock.take(path);
    expectThrowsLabError(() => FolderLock.take(path), 'ERR_RUN_FOLDER', `${process.pid}`);
    lock.release();
    expect(existsSync(path)).to.equal(false);
    FolderLock.take(path).release();
  });

  it('ignores stale locks from a dead process or a reused process ID', () => {
    const path = join(folder, 'b');
    const { pid } = spawnSync(process.execPath, ['--version']);
    writeFileSync(path, `${pid} dead ${hostname()} 0\n${process.pid} long-ago ${hostname()} 0\n`);
    const lock = FolderLock.take(path);
    expectThrowsLabError(() => FolderLock.take(path), 'ERR_RUN_FOLDER', `${process.pid}`);
    lock.release();
  });

  it("respects another host's lock until it's no longer renewed", () => {
    const path = join(folder, 'd');
    const old = `${process.pid} far other-${hostname()} ${Date.now() - 3_600_000}\n`;
    writeFileSync(path, `${old}${process.pid} far other-${hostname()} ${Date.now()}\n`);
    expectThrowsLabError(() => FolderLock.take(path), 'ERR_RUN_FOLDER', `other-${hostname()}`);
    writeFileSync(path, old);
    const lock = FolderLock.take(path);
    expect(readFileSync(path, 'utf8')).to.include(` ${hostname()} `);
    lock.release();
  });

  it("respects a live process's lock even if the file has malformed lines", () => {
    const path = join(folder, 'c');
    writeFileSync(path, `garbage\n${process.ppid} alive ${hostname()} 0\n`);
    expectThrowsLabError(() => FolderLock.take(path), 'ERR_RUN_FOLDER', `${process.ppid}`);
    expect(readFileSync(path, 'utf8')).to.include('alive');
  });
});
