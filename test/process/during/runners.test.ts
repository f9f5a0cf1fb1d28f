/** What test runners make of a test that fails, or that handles an error late. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe } from 'mocha';
import { ENGINES, fixture } from '../../support/experiments/during.ts';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const FILE = fixture('runner.test.mjs');
const MOCHA = join(REPO_ROOT, 'node_modules/mocha/bin/mocha.js');
const LINE =
  1 +
  readFileSync(FILE, 'utf8')
    .split('\n')
    .findIndex((line) => line.includes('shows this line'));

const RUNNERS = {
  Mocha: [MOCHA, FILE],
  'Mocha with --parallel': [MOCHA, '--parallel', '--jobs', '2', FILE],
  'node:test': ['--test-reporter=spec', FILE],
};

for (const [runner, args] of Object.entries(RUNNERS))
  describe(runner, () => {
    for (const engine of ENGINES)
      longIf(engine === 'tcp')(
        `fails the right tests, and shows the line, the seed, and the failed check (${engine})`,
        () => {
          const { MOCHA_OPTIONS: _, ...inherited } = process.env;
          const env = {
            ...inherited,
            ENGINE: engine,
            RUNNER: runner === 'node:test' ? 'node' : '',
            NO_COLOR: '1',
          };
          const { stdout } = spawnSync(process.execPath, args, { env, encoding: 'utf8' });
          expect(stdout).to.match(/3 passing[^]*2 failing|pass 3\n.*fail 3/);
          expect(stdout).to.include('✔ passes');
          expectMentions(stdout, 'nothing awaited it', 'seed: 7', '"one leader"');
          expect(stdout).to.not.match(/Caused by: *$/m);
          expect(stdout).to.include(`runner.test.mjs:${LINE}:`);
          if (runner !== 'node:test')
            expect(stdout.split('The check "one leader"')).to.have.length(2);
        },
      );
  });
