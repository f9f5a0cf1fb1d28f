import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { RunFolder } from '../../../../pkg/lab/folder/run-folder.ts';
import type { AgreementResult as Result } from '../../../../pkg/kinds/agreement/result.ts';
import { expectThrowsLabError } from '../../../support/experiments/refusal.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const NOON = new Date(2026, 10, 20, 14, 25, 1);
const RESULT = { version: 1, verdict: 'pass' } as unknown as Result;

/** Asserts that creating the folder fails, and returns the error message. */
const refused = (out: string | undefined, ...told: readonly string[]): string =>
  expectThrowsLabError(() => RunFolder.create(out, 'x'), 'ERR_RUN_FOLDER', ...told).message;

describe('RunFolder', () => {
  const folder = temporaryFolders();
  const home = process.cwd();
  beforeEach(() => process.chdir(folder()));
  afterEach(() => process.chdir(home));

  it('names the folder after the time and experiment, and links runs/latest to it', () => {
    const { path, logs, trace } = RunFolder.create(undefined, 'mine', { now: NOON });
    expect(path).to.equal(join(process.cwd(), 'runs', '20261120-142501-mine'));
    expect(logs).to.equal(join(path, 'logs'));
    expect(trace).to.equal(join(path, 'trace.jsonl'));
    expect(readdirSync(path)).to.have.members(['logs', 'murmuration.lock']);
    expect(readlinkSync('runs/latest')).to.equal('20261120-142501-mine');
  });

  it('adds a numeric suffix when runs start in the same second', () => {
    const names = [1, 2, 3].map(() => RunFolder.create(undefined, 'mine', { now: NOON }).path);
    const first = join(process.cwd(), 'runs', '20261120-142501-mine');
    expect(names).to.deep.equal([first, `${first}-2`, `${first}-3`]);
    expect(readlinkSync('runs/latest')).to.equal('20261120-142501-mine-3');
  });

  it('uses an explicit path without linking runs/latest', () => {
    expect(RunFolder.create('a/b', 'mine').path).to.equal(join(process.cwd(), 'a', 'b'));
    expect(readdirSync('.')).to.deep.equal(['a']);
  });

  it('accepts an existing folder from an unfinished run', () => {
    mkdirSync('old/logs', { recursive: true });
    writeFileSync('old/config.yaml', 'x');
    expect(RunFolder.create('old', 'mine').path).to.equal(join(process.cwd(), 'old'));
  });

  if (existsSync('/proc/self')) {
    it("rejects a path under /proc, where folders can't be created", () => {
      refused('/proc/x', '/proc/x', 'ENOENT');
    });
  }

  it("rejects a folder that already holds a result or can't be created", () => {
    const used = RunFolder.create('used', 'mine');
    used.writeResult(RESULT);
    used.release();
    refused('used', 'used', 'result.json');
    writeFileSync('file', '');
    refused('file', 'file', 'ENOTDIR');
    refused('file/below', 'file/below', 'ENOTDIR');
  });

  const kept = {
    sweep: 'runs.jsonl',
    search: 'search.json',
    'Maelstrom test': 'node-logs',
    survey: 'survey.json',
    'model check': 'counterexample.txt',
    grading: 'grades.json',
  };
  for (const [name, mark] of Object.entries(kept)) {
    it(`doesn't let another kind of command reuse a folder with ${name} results`, () => {
      mkdirSync('used');
      writeFileSync(join('used', mark), '');
      for (const holds of ['run', 'sweep', 'search', 'survey', 'model check'] as const) {
        const create = () => RunFolder.create('used', 'x', { holds });
        if (holds === name) create().release();
        else expectThrowsLabError(create, 'ERR_RUN_FOLDER', join(process.cwd(), 'used'), name);
      }
    });
  }

  it("doesn't replace runs/latest if it isn't a symbolic link", () => {
    mkdirSync('runs/latest', { recursive: true });
    refused(undefined, 'runs/latest');
  });

  it('writes the config and replaces the result without leaving temporary files', () => {
    const run = RunFolder.create('here', 'mine');
    run.writeConfig('seed: 7\n');
    run.writeResult(RESULT);
    run.writeResult({ ...RESULT, verdict: 'fail' });
    run.release();
    expect(readFileSync('here/config.yaml', 'utf8')).to.equal('seed: 7\n');
    expect(readFileSync('here/result.json', 'utf8')).to.equal(
      '{\n  "version": 1,\n  "verdict": "fail"\n}\n',
    );
    expect(readdirSync('here').toSorted()).to.deep.equal(['config.yaml', 'logs', 'result.json']);
  });
});
