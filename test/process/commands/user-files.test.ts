/**
 * Checks that no command overwrites a user's files, even when its output folder contains files with the names that it
 * would write.
 */
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { PROGRAM } from '../../../pkg/cli/shell/invocation.ts';
import { FolderLock, LOCK_FILE } from '../../../pkg/lab/folder/folder-lock.ts';
import { readReport } from '../../../pkg/lab/report/report-file.ts';
import { longIf } from '../../support/effort.ts';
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
protocol: { file: ./mine.mjs, checks: ./rules.mjs }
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
  ['sim mine.yaml --runs 2 --jobs 1 --survey --out', true],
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

/** The names of the files that a user sees. */
const namesIn = (folder: string) =>
  Object.keys(contentsOf(folder)).filter((name) => !name.includes('.murmuration'));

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
    longIf(/--shard|--survey|^grade/.test(command))(
      `preserves the user's files in DIR when running "${command} DIR"`,
      async () => {
        const own = newFolder();
        const first = await type(command, own);
        // The command reuses an existing secret, and adds a line to an existing .gitignore.
        const names = Object.keys(contentsOf(own)).filter(
          (name) => !['secret', '.gitignore'].includes(name),
        );
        expect(names, first.stderr).to.not.have.length(0);
        if (canRepeat)
          expect(await type(command, own)).to.include({ code: first.code, stderr: first.stderr });

        const locked = newFolder();
        const lock = FolderLock.take(join(locked, LOCK_FILE));
        expectMentions((await type(command, locked)).stderr, process.pid, 'already using');
        lock.release();
        expect(contentsOf(locked)).to.deep.equal({});
        // This is the lock of a command that was killed.
        writeFileSync(join(locked, LOCK_FILE), `${process.pid} ${randomUUID()} ${hostname()} 0\n`);
        expect((await type(command, locked)).code).to.equal(first.code);
        expect(Object.keys(contentsOf(locked))).to.not.include(LOCK_FILE);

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
      },
    );
  }

  for (const [command, name] of [
    ['run mine.yaml --out', 'murmuration.lock'],
    ['run mine.yaml --out', 'logs/n1.memory.jsonl'],
    ['master mine.yaml --set master.port=1 --out', 'protocol.js'],
    ['maelstrom test -w echo --bin $ROOT/cmd/glomers/echo.js --out', 'results.edn'],
  ] as const) {
    it(`preserves the user's ${name} when the "${command.split(' ', 1).join('')}" command needs that file name`, async () => {
      const folder = folderWith([name]);
      expectMentions((await type(command, folder)).stderr, name);
      expect(contentsOf(folder)).to.deep.equal({ [name]: USER_TEXT });
    });
  }

  it('stops the "report" command from replacing a report.html that the user wrote', async () => {
    rmSync(join(cwd, 'run/.murmuration.json'));
    writeFileSync(join(cwd, 'run/report.html'), USER_TEXT);
    expectMentions((await type('report run')).stderr, 'report.html');
    expect(contentsOf(join(cwd, 'run'))).to.include({ 'report.html': USER_TEXT });
  });

  for (const [command, name] of [
    [`${SWEEP} --out`, 'sweep.csv'],
    ['run mine.yaml --set master.port=7200 --print-scripts', 'config.yaml'],
    ['run mine.yaml --set master.port=7200 --print-scripts', 'n1.sh'],
    ['report run --to csv --out', 'events.csv'],
    ['explore mine.yaml --out', 'report.html'],
  ] as const) {
    it(`backs up ${name} only if the user has edited it`, async () => {
      const folder = newFolder();
      await type(command, folder);
      const [names, original] = [namesIn(folder), contentsOf(folder)[name]!];
      // One edit keeps the file's start, and the other is how a spreadsheet saves it.
      for (const [edited, backup] of [
        [`${original}\n`, `${name}.old`],
        [`\uFEFF${original.replaceAll(',', ';')}`, `${name}.old-2`],
      ] as const) {
        writeFileSync(join(folder, name), edited);
        expectMentions((await type(command, folder)).stderr, backup);
        expect(contentsOf(folder)).to.include({ [name]: original, [backup]: edited });
      }
      await type(command, folder);
      expect(namesIn(folder)).to.have.members([...names, `${name}.old`, `${name}.old-2`]);
    });
  }

  it("doesn't back up a sweep's tables when the sweep grows", async () => {
    const folder = newFolder();
    await type(`${SWEEP} --out`, folder);
    const names = namesIn(folder);
    await type(`${SWEEP} --set sweep.repeat=3 --out`, folder);
    expect(namesIn(folder)).to.have.members(names);
  });

  for (const [command, left] of [
    [
      'sim mine.yaml --runs 2 --jobs 1',
      ['search.json', 'report.html', 'shrunk.yaml.old', 'original.yaml.old'],
    ],
    ['explore mine.yaml', ['counterexample.txt.old']],
  ] as const) {
    it(`leaves only a backup of a failure once "${command}" passes`, async () => {
      const folder = newFolder();
      expect((await type(`${command} --out`, folder)).code).to.equal(1);
      await type('report --to svg', folder);
      const fixed = await type(`${command} --set protocol.checks=null --out`, folder);
      expect(fixed.code, fixed.stdout).to.equal(0);
      expect(namesIn(folder)).to.have.members(left);
    });
  }

  it("doesn't leave one run's exports beside another's", async () => {
    const folder = folderWith(['rounds.csv']);
    await type('run mine.yaml --engine sim --set trace.level=facts --out brief');
    for (const to of ['csv', 'trace']) await type(`report run --to ${to} --out`, folder);
    expect(namesIn(folder)).to.have.members([
      'rounds.csv',
      'events.csv',
      'messages.csv',
      'trace-events.json',
    ]);
    await type('report brief --to csv --out', folder);
    expect(namesIn(folder)).to.have.members(['rounds.csv', 'events.csv', 'trace-events.json.old']);
    expectMentions((await type('report run --to csv --out sweep')).stderr, 'sweep', 'runs.jsonl');
  });

  it('keeps the grades of a killed "grade" command, and reuses its folder', async () => {
    const [folder, command] = [newFolder(), 'grade hello mine.mjs --seed 1 --out'];
    const { code } = await type(command, folder);
    const { 'grades.csv': grades } = contentsOf(folder);
    expect((await type(command, folder)).stderr).to.include('grades.json');
    const ledger = join(folder, '.murmuration.json');
    const unfinished = ['grades.csv', 'grades.json'];
    writeFileSync(
      ledger,
      JSON.stringify({ ...JSON.parse(readFileSync(ledger, 'utf8')), unfinished }),
    );
    expect((await type(command, folder)).code).to.equal(code);
    expect(contentsOf(folder)).to.include({
      'grades.csv': grades,
      'interrupted/grades.csv': grades,
    });
  });

  for (const command of [
    'run --engine sim',
    'run --engine sim --set sweep.repeat=2',
    'sim --runs 2 --jobs 1',
    'explore',
  ])
    it(`keeps absolute paths out of the report of "${command}"`, async () => {
      const [out, elsewhere] = [newFolder(), newFolder()];
      await call(PROGRAM, [...command.split(' '), join(cwd, 'mine.yaml'), '--out', out], {
        cwd: elsewhere,
      });
      const page = readReport(join(out, 'report.html'));
      expect(page.repeat ?? '').to.not.include('.../');
      for (const path of [out, cwd, REPO_ROOT]) expect(JSON.stringify(page)).to.not.include(path);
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
