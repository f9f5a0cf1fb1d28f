import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { StoredRun } from '../../../pkg/lab/stored/stored-run.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('a run whose master was killed', () => {
  const folder = temporaryFolders();

  /** Copies a stored run, and gives it the result that a master writes before it starts. */
  function killedRun(): string {
    const copy = folder();
    cpSync(join(REPO_ROOT, 'test/fixtures/stored/0.4/interrupted'), copy, { recursive: true });
    const { result } = StoredRun.open(copy);
    const provisional = { ...result, checks: [], timing: { ...result.timing, runMs: 0 } };
    writeFileSync(join(copy, 'result.json'), JSON.stringify(provisional));
    return copy;
  }

  it('lasted until its last record', () => {
    const run = StoredRun.open(killedRun());
    const last = Math.max(...[...run.records()].map(({ at }) => at));
    expect(run.result.timing.runMs).to.equal(last).and.be.above(0);
  });

  it("lasted 0 ms if it didn't start", () => {
    const copy = killedRun();
    writeFileSync(join(copy, 'trace.jsonl'), '');
    expect(StoredRun.open(copy).result.timing.runMs).to.equal(0);
  });
});
