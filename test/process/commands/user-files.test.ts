/**
 * Checks that no command overwrites a user's files, even when its output folder contains files with the names that it
 * would write.
 */
import { mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { PROGRAM } from '../../../pkg/cli/shell/invocation.ts';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const USER_TEXT = '# My own notes\n';

const PROTOCOL = `export default {
  start(node) { node.log('hello'); node.save(1); node.broadcast(1); node.decide(node.input); },
  message() {},
};`;

const EXPERIMENT = `experiment: protocol
seed: 1
trace: { level: full }
protocol: { file: ./mine.mjs, checks: ./rules.mjs, forMs: 50 }
nodes: { inputs: [1, 2] }
`;

const SWEEP = 'run mine.yaml --engine sim --set sweep.repeat=2 --jobs 1';

/**
 * Each command, and whether it can be rerun in a folder that holds its earlier output. The test appends the folder as
 * the last argument.
 */
const COMMANDS = [
  ['run mine.yaml --out', false],
  ['run mine.yaml --engine sim --out', false],
  ['run mine.yaml --print-scripts', true],
  [`${SWEEP} --out`, true],
  [`${SWEEP} --shard 1/2 --out`, true],
  ['sim mine.yaml --runs 2 --jobs 1 --out', true],
  ['sim mine.yaml --runs 2 --jobs 1 --shard 1/2 --out', true],
  ['explore mine.yaml --out', true],
  ['grade hello mine.mjs --seed 1 --out', false],
  ...['csv', 'svg', 'shiviz', 'trace'].map((to) => [`report run --to ${to} --out`, true] as const),
  ['report sweep --to csv --out', true],
] as const;

function contentsOf(folder: string): Record<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => statSync(join(folder, name)).isFile());
  return Object.fromEntries(files.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}

describe('overwrite protection', () => {
  const newFolder = temporaryFolders();
  let cwd = '';
  const type = (command: string, ...more: string[]) =>
    call(
      PROGRAM,
      [...command.split(' ').map((word) => word.replace('$ROOT', REPO_ROOT)), ...more],
      { cwd },
    );

  function folderWith(names: readonly string[]): string {
    const folder = newFolder();
    for (const name of names) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), USER_TEXT);
    }
    return folder;
  }

  before(async () => {
    cwd = newFolder();
    writeFileSync(join(cwd, 'mine.mjs'), PROTOCOL);
    writeFileSync(join(cwd, 'rules.mjs'), 'export default { checks: { never: () => false } };');
    writeFileSync(join(cwd, 'mine.yaml'), EXPERIMENT);
    await type('run mine.yaml --engine sim --out run');
    await type(`${SWEEP} --out sweep`);
  });

  for (const [command, canRepeat] of COMMANDS) {
    it(`preserves the user's files in DIR when running "${command} DIR"`, async () => {
      const own = newFolder();
      const first = await type(command, own);
      // Skip `secret`, because the command reuses an existing secret file instead of reporting a conflict.
      const names = Object.keys(contentsOf(own)).filter((name) => name !== 'secret');
      expect(names, first.stderr).to.not.have.length(0);
      if (canRepeat)
        expect(await type(command, own)).to.include({ code: first.code, stderr: first.stderr });

      for (const name of names) {
        const folder = folderWith([name]);
        const { code, stderr } = await type(command, folder);
        expect(code, name).to.not.equal(0);
        expectMentions(stderr, name);
        expect(contentsOf(folder)).to.deep.equal({ [name]: USER_TEXT });
      }

      const shared = folderWith([
        'notes.md',
        'logs/app.log',
        'unfinished.txt',
        'n9.sh',
        ...names.map((name) => `${name}.part`),
      ]);
      const unrelated = contentsOf(shared);
      expect((await type(command, shared)).code).to.equal(first.code);
      expect(contentsOf(shared)).to.include(unrelated).and.include.keys(names);
    });
  }

  for (const [command, name] of [
    ['run mine.yaml --out', 'run.lock'],
    ['run mine.yaml --out', 'logs/n1.memory.jsonl'],
    ['master mine.yaml --set master.port=1 --out', 'protocol.js'],
    [`${SWEEP} --out`, 'sweep.lock'],
    ['sim mine.yaml --shard 1/2 --out', 'search.lock'],
    ['maelstrom test -w echo --bin $ROOT/cmd/glomers/echo.js --out', 'results.edn'],
  ] as const) {
    it(`preserves the user's ${name} when the "${command.split(' ', 1).join('')}" command needs that file name`, async () => {
      const folder = folderWith([name]);
      expectMentions((await type(command, folder)).stderr, name);
      expect(contentsOf(folder)).to.deep.equal({ [name]: USER_TEXT });
    });
  }

  it('stops the "report" command from replacing a report.html that the user wrote', async () => {
    writeFileSync(join(cwd, 'run/report.html'), USER_TEXT);
    expectMentions((await type('report run')).stderr, 'report.html');
    expect(contentsOf(join(cwd, 'run'))).to.include({ 'report.html': USER_TEXT });
  });

  it('backs up shrunk.yaml when a second "sim" command reuses the folder', async () => {
    const folder = newFolder();
    await type('sim mine.yaml --runs 1 --jobs 1 --out', folder);
    const first = contentsOf(folder)['shrunk.yaml'];
    await type('sim mine.yaml --runs 1 --jobs 1 --seed 2 --out', folder);
    expect(contentsOf(folder)).to.include({ 'shrunk.yaml.old': first });
  });

  it('lets an export overwrite a file that --out names explicitly', async () => {
    const folder = folderWith(['mine.json']);
    expect((await type('report run --to trace --out', join(folder, 'mine.json'))).code).to.equal(0);
    expect(contentsOf(folder)['mine.json']).to.include('traceEvents');
  });
});
