/** The built-in solutions in a copy of the package that has lost its file modes and has CRLF line endings. */
import { chmodSync, cpSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

describe('a downloaded package with CRLF line endings and no executable permissions', () => {
  let bench: ProcessWorkspace;
  before(() => {
    bench = new ProcessWorkspace();
    for (const part of ['package.json', 'cmd', 'dist/lib', 'examples/glomers'])
      cpSync(join(REPO_ROOT, part), bench.path(part), { recursive: true });
    symlinkSync(join(REPO_ROOT, 'node_modules'), bench.path('node_modules'));
    for (const folder of ['cmd/glomers', 'examples/glomers']) {
      for (const name of readdirSync(bench.path(folder))) {
        const file = bench.path(folder, name);
        writeFileSync(file, readFileSync(file, 'utf8').replaceAll('\n', '\r\n'));
        chmodSync(file, 0o644);
      }
    }
  });
  after(() => bench.clear());

  for (const bin of ['cmd/glomers/echo.js', 'examples/glomers/echo-ten-lines.mjs']) {
    it(`runs ${bin}`, async () => {
      const args = ['test', '-w', 'echo', '--bin', bin, '--node-count', '1', '--time-limit', '1'];
      const command = bench.lab('maelstrom', args, { top: bench.folder });
      expect((await command.end()).code, command.transcript()).to.equal(0);
    });
  }
});
