/** Follows the guide from a lease to its regression test, in a project that has the package. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { blocksOf, printedPatterns, shellWords } from '../../support/documents.ts';
import { TOP } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('the guides', () => {
  const folder = temporaryFolders();

  it('lead from a lease to tests that fail with its bug, and pass without it', () => {
    const cwd = folder();
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(TOP, join(cwd, 'node_modules', 'murmuration'));
    symlinkSync(join(TOP, 'cmd'), join(cwd, 'cmd'));
    const node = (...args: string[]) => spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
    const lease = join(cwd, 'lease.ts');
    const blocks = blocksOf('docs/testing.md');
    for (const [index, { language, code, file }] of blocks.entries()) {
      if (file !== undefined) {
        mkdirSync(dirname(join(cwd, file)), { recursive: true });
        writeFileSync(join(cwd, file), code);
      } else if (language === 'diff') {
        const [wrong = '', right = ''] = code.split('\n').map((line) => line.slice(1));
        writeFileSync(lease, readFileSync(lease, 'utf8').replace(wrong, right));
      }
      const printed = blocks[index + 1]?.language === 'text' ? (blocks[index + 1]?.code ?? '') : '';
      for (const line of language === 'sh' ? code.trim().split('\n') : []) {
        const { status, stdout, stderr } = node(...shellWords(line).slice(1));
        expect(status, line + stdout + stderr).to.equal(/^FAIL/m.test(printed) ? 1 : 0);
        for (const pattern of printedPatterns(printed)) expect(stdout).to.match(pattern);
      }
    }
    const tsc = join(TOP, 'node_modules/typescript/bin/tsc');
    const checked = node(tsc, '--noEmit', '--strict', '--module', 'nodenext', 'lease.ts');
    expect(checked.status, checked.stdout).to.equal(0);
    const restarts = node('cmd/sim.js', '--config', 'lease.yaml', '--seed', '1', '--set', 'faults.random.restarts=2');
    expect(restarts.stdout).to.include('failed the check "one holder"');
    writeFileSync(lease, blocks[0]?.code ?? '');
    expect(node('--test', '--test-reporter=tap', 'test/lease.test.mjs').stdout).to.include('# fail 2');
  });

  it('show the experiments that init writes, and that the examples have', () => {
    const cwd = folder();
    spawnSync(process.execPath, [join(TOP, 'cmd/murmuration.js'), 'init'], { cwd });
    for (const [page, file] of [
      ['docs/getting-started.md', join(cwd, 'config.yaml')],
      ['docs/sweeps.md', join(TOP, 'examples/sweep-sizes.yaml')],
    ] as const) {
      const shown = blocksOf(page).find(({ language }) => language === 'yaml')?.code;
      expect(readFileSync(file, 'utf8').replaceAll(/^#.*\n/gm, ''), page).to.equal(shown);
    }
  });
});
