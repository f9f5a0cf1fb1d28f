/** `runNode` in real processes. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { shellWords } from '../../support/documents.ts';
import { long } from '../../support/effort.ts';
import { maelstromIn } from '../../support/maelstrom/command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();
const INIT = { src: 'c0', dest: 'n0', body: { type: 'init', node_id: 'n0', node_ids: ['n0'] } };

function writeProgram(code: string): string {
  const path = join(folder(), 'node.mjs');
  const library = pathToFileURL(join(REPO_ROOT, 'dist/lib/maelstrom.js')).href;
  const source = `#!/usr/bin/env node\nimport { runNode } from '${library}';\n${code}`;
  writeFileSync(path, source, { mode: 0o755 });
  return path;
}

/** Starts a program twice, and counts the different random numbers that it sends. */
function distinctDraws(options: string): number {
  const path = writeProgram(
    `runNode((node) => node.send('c0', { type: 'draw', value: node.random.float() }), ${options});`,
  );
  const input = `${JSON.stringify(INIT)}\n`;
  const draw = (): string => execFileSync(process.execPath, [path], { input, encoding: 'utf8' });
  return new Set([draw(), draw()]).size;
}

describe('a node process', () => {
  it('gets new random numbers after a restart, unless it has a seed', () => {
    expect([distinctDraws('{}'), distinctDraws('{ seed: 7 }')]).to.deep.equal([2, 1]);
  });

  long(
    'fails with an error that names the message type when it causes a message storm',
    async () => {
      const path = writeProgram(`runNode((node) => {
      const spread = () => node.others.forEach((peer) => node.send(peer, { type: 'rumor' }));
      node.on('rumor', spread).on('echo', spread);
    });`);
      const args = shellWords('test -w echo --node-count 3 --seed 1');
      const { code, stdout } = await maelstromIn(folder)([...args, '--bin', path]);
      expect(code).to.equal(1);
      expect(stdout).to.match(/message storm.*"rumor"/);
    },
  );
});
