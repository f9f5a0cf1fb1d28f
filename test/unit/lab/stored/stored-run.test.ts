import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { StoredRun } from '../../../../pkg/lab/stored/stored-run.ts';
import { expectThrowsLabError } from '../../../support/experiments/refusal.ts';
import { REPO_ROOT } from '../../../support/repository.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const RESTART = join(REPO_ROOT, 'test/fixtures/released/restart');

describe('StoredRun', () => {
  const folder = temporaryFolders();

  for (const path of ['', 'trace.jsonl', 'logs/n1.log']) {
    it(`opens a run given the path to ${path === '' ? 'its folder' : path}`, () => {
      expect(StoredRun.open(join(RESTART, path)).folder).to.equal(RESTART);
    });
  }

  const wrong: Readonly<Record<string, (folder: string) => string>> = {
    'a path that does not exist': (path) => join(path, 'none'),
    'a folder without a result': (path) => path,
    "another tool's result.json": (path) => {
      writeFileSync(join(path, 'result.json'), '{"version":1,"ok":true}');
      return path;
    },
    "a result.json that isn't valid JSON": (path) => {
      writeFileSync(join(path, 'result.json'), '{"version":');
      return path;
    },
    "a result.json that's a folder": (path) => {
      mkdirSync(join(path, 'result.json'));
      return path;
    },
  };
  for (const [name, make] of Object.entries(wrong)) {
    it(`rejects ${name} and suggests runs/latest`, () => {
      const path = make(folder());
      expectThrowsLabError(() => StoredRun.open(path), 'ERR_NO_RUN', path, 'runs/latest');
    });
  }
});
