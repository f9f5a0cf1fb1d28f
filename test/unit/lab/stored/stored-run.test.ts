import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { StoredRun } from '../../../../pkg/lab/stored/stored-run.ts';
import { expectRefused } from '../../../support/experiments/refusal.ts';
import { TOP } from '../../../support/repository.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const RESTART = join(TOP, 'test/fixtures/released/restart');

describe('StoredRun', () => {
  const folder = temporaryFolders();

  for (const path of ['', 'trace.jsonl', 'logs/n1.log']) {
    it(`is found by ${path === '' ? 'its folder' : path}`, () => {
      expect(StoredRun.open(join(RESTART, path)).folder).to.equal(RESTART);
    });
  }

  const wrong: Readonly<Record<string, (folder: string) => string>> = {
    'a path that does not exist': (path) => join(path, 'none'),
    'a folder without a result': (path) => path,
    'a result of something else': (path) => {
      writeFileSync(join(path, 'result.json'), '{"version":1,"ok":true}');
      return path;
    },
    'a result that is no JSON': (path) => {
      writeFileSync(join(path, 'result.json'), '{"version":');
      return path;
    },
    'a folder in place of the result': (path) => {
      mkdirSync(join(path, 'result.json'));
      return path;
    },
  };
  for (const [name, make] of Object.entries(wrong)) {
    it(`says what is expected in place of ${name}`, () => {
      const path = make(folder());
      expectRefused(() => StoredRun.open(path), 'ERR_NO_RUN', path, 'runs/latest');
    });
  }
});
