/** Smoke tests for `explore`, `challenge`, and `grade`. Slower tests cover the details. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

describe('the murmuration command', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => void (bench = new ProcessWorkspace()));
  afterEach(() => bench.clear());

  async function lab(code: number, ...args: string[]): Promise<string> {
    const command = bench.lab('murmuration', args);
    expect((await command.end()).code, command.transcript()).to.equal(code);
    return command.stdout;
  }

  it('reports PASS when `explore` checks a correct algorithm', async () => {
    const file = bench.experiment('small.yaml', {
      experiment: 'agreement',
      nodes: { inputs: [0, 0.5, 1] },
      agreement: { f: 1, epsilon: 0.5, stop: 'rounds' },
    });
    expectMentions(await lab(0, 'explore', '--config', file), 'PASS');
  });

  it('creates a starter file with `challenge`, and gives a hint when that file fails', async () => {
    await lab(0, 'challenge', 'crash', '--start', 'mine.mjs');
    expectMentions(await lab(1, 'challenge', 'crash', 'mine.mjs', '--seed', '1'), 'Hint');
  });

  it('awards no points when `grade` is given an incorrect solution', async () => {
    const wrong = join(REPO_ROOT, 'test/fixtures/submissions/wrong.mjs');
    await lab(0, 'grade', 'rounds', wrong, '--seed', '1', '--out', 'out');
    const { grades } = JSON.parse(readFileSync(bench.path('out/grades.json'), 'utf8'));
    expect(grades[0]).to.include({ points: 0 });
  });
});
