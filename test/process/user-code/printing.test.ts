/** What a program prints or logs never changes its verdict. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search } from '../../../pkg/lab/index.ts';
import { pythonProject } from '../../support/experiments/python-project.ts';
import { quickOrLong } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const ENGINES = ['sim', 'tcp'] as const;

describe("a program's output", () => {
  const folder = temporaryFolders();
  const set = { 'protocol.twice': true };

  /** A correct program, with more code around it. */
  function project({ before = '', top = '', start = 'pass', after = '' }) {
    const here = folder();
    const experiment = pythonProject(here, { top, start, decides: true });
    const script = join(here, 'mine.py');
    writeFileSync(script, `${before}\n${readFileSync(script, 'utf8')}${after}\n`);
    return { here, experiment };
  }

  for (const [what, parts] of Object.entries({
    'a print before run()': { top: 'print("hello")' },
    'a print after run()': { start: 'print("hello")', after: 'print("done")' },
    'a log with times on stdout': {
      top: 'import logging, sys, time; logging.basicConfig(stream=sys.stdout)',
      start: 'logging.error("hello %d", time.time_ns())',
    },
    'a logger from before the import': {
      before: 'import logging, sys; logging.basicConfig(stream=sys.stdout)',
      start: 'logging.error("hello")',
    },
    "a child process's output": { start: 'os.system("echo hello")' },
    'a wrapper around stdout': {
      top: 'import io, sys; sys.stdout = io.TextIOWrapper(sys.stdout.buffer); print("hello")',
    },
    'a wrapper from before the import': {
      before: 'import io, sys; sys.stdout = io.TextIOWrapper(sys.stdout.detach())',
      start: 'print("hello")',
    },
  })) {
    it(`goes to the log if it's ${what}`, async () => {
      const { here, experiment } = project(parts);
      for (const engine of /child/.test(what)
        ? ENGINES
        : quickOrLong(['sim'] as const, ENGINES as readonly ('sim' | 'tcp')[])) {
        const out = join(here, engine);
        const { verdict, summary } = await run(experiment, { engine, set, out });
        expect(verdict, summary).to.equal('pass');
        expect(readFileSync(join(out, 'trace.jsonl'), 'utf8')).to.include('hello');
      }
      const found = await search(experiment, { runs: 2, jobs: 1, set, check: 'determinism' });
      expect(found.runs).to.include({ pass: 2 });
    });
  }

  for (const engine of ENGINES) {
    it(`is quoted in an error if it takes the place of a response (${engine})`, async () => {
      const { experiment } = project({ before: 'print("too early")' });
      const { checks } = await run(experiment, { engine, set });
      expectMentions(
        checks.find(({ name }) => name === 'no-errors')!.detail,
        'too early',
        'stderr',
      );
    });
  }

  it('stays on stdout in a script that only imports murmuration.py', () => {
    const script = 'import murmuration; print("mine")';
    const { stdout } = spawnSync('python3', ['-B', '-c', script], { cwd: project({}).here });
    expect(String(stdout)).to.equal('mine\n');
  });

  it('can differ between the copies of a node, but its messages must not', async () => {
    const { experiment } = project({ top: 'import os', start: 'self.broadcast(os.getpid())' });
    const { checks } = await run(experiment, { engine: 'sim', set });
    expect(checks.find(({ name }) => name === 'determinism')).to.include({ verdict: 'fail' });
  });
});
