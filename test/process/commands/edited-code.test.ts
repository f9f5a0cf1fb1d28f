/** Stored runs are matched to the user's code and data files by content, not by location. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { read } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const RIGHT = read('test/fixtures/protocol-verdicts/follow.mjs');
const BROKEN = RIGHT.replace('node.decide(value)', 'node.decide(node.input)');
const SEARCH =
  'experiment: protocol\nengine: sim\nseed: 1\nprotocol: {file: ./mine.mjs}\nnodes: {inputs: inputs.csv}\n';

const runCase = (cwd: string) =>
  call('run', ['--config', 'case/shrunk.yaml', '--out', 'again'], { cwd });

describe('code and data tracking for stored runs', () => {
  const folder = temporaryFolders();
  const project = (code = RIGHT): string => {
    const path = join(folder(), 'project');
    mkdirSync(path);
    const files = {
      'mine.mjs': "export { default } from './part.mjs';",
      'part.mjs': code,
      'inputs.csv': 'value\n1\n2\n3\n',
      'search.yaml': SEARCH,
      'sweep.yaml': `${SEARCH}sweep: {repeat: 2, network.delayMs: [1, 2]}\n`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(path, name), text);
    return path;
  };
  const commands = {
    sweep: (cwd: string, ...args: string[]) =>
      call('run', ['--config', 'sweep.yaml', '--jobs', '1', ...args], { cwd }),
    search: (cwd: string, ...args: string[]) =>
      call('sim', ['--config', 'search.yaml', '--runs', '4', '--jobs', '1', ...args], { cwd }),
  };

  for (const [file, text, named] of [
    ['part.mjs', BROKEN, 'part.mjs'],
    ['inputs.csv', 'value\n1\n2\n4\n', 'nodes.inputs'],
  ] as const) {
    it(`prevents a sweep from resuming after ${file} changes, and reports what changed`, async () => {
      const cwd = project();
      expect((await commands.sweep(cwd, '--out', 'same')).code).to.equal(0);
      writeFileSync(join(cwd, file), text);
      const { code, stderr } = await commands.sweep(cwd, '--out', 'same');
      expect(code).to.equal(65);
      expectMentions(stderr, named, '--out');
    });
  }

  for (const [name, command] of Object.entries(commands)) {
    it(`allows ${name} shards from different folders to be merged only if their code is identical`, async () => {
      const [one, other] = [project(), project()];
      await command(one, '--shard', '1/2', '--out', 'part');
      await command(other, '--shard', '2/2', '--out', 'part');
      const merge = ['--merge', 'part', join(other, 'part')];
      expect((await command(one, ...merge, '--out', 'all')).code).to.equal(0);
      writeFileSync(join(one, 'part.mjs'), BROKEN);
      const { code, stderr } = await command(one, ...merge, '--out', 'again');
      expect(code).to.equal(2);
      expectMentions(stderr, 'ERR_PARTS', 'part.mjs');
    });
  }

  it("replays a copied project's shrunk test case with the copy's code, not the original's", async () => {
    const [first, second] = [project(BROKEN), join(folder(), 'copy')];
    expect((await commands.search(first, '--out', 'case')).code).to.equal(1);
    expect(readFileSync(join(first, 'case/shrunk.yaml'), 'utf8')).to.include('file: ../mine.mjs');
    cpSync(first, second, { recursive: true });
    writeFileSync(join(first, 'part.mjs'), RIGHT);
    expect([(await runCase(first)).code, (await runCase(second)).code]).to.deep.equal([0, 1]);
  });
});
