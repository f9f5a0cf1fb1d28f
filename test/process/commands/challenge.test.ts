/** Tests `challenge` and `grade` from the command line, as students and teachers would use them. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { zipSync } from 'fflate';
import { describe, it } from 'mocha';
import type { Grade } from '../../../pkg/challenge/grader.ts';
import { long, quickOrLong } from '../../support/effort.ts';
import { command, type CommandExit } from '../../support/processes/command.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const lab = (cwd: string, ...args: string[]): Promise<CommandExit> =>
  command('murmuration', args, undefined, cwd);
const submission = (name: string): string => join(REPO_ROOT, 'test/fixtures/submissions', name);

/** By default, we grade with a copy that has one seed per scenario. */
const HELLO = quickOrLong('./hello', 'hello');

function edit(file: string, from: string, to: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
}

function gradesIn(cwd: string): readonly Grade[] {
  return JSON.parse(readFileSync(join(cwd, 'out/grades.json'), 'utf8')).grades;
}

describe('the challenge and grade commands', () => {
  const folder = temporaryFolders();

  /** Creates a folder with a customized copy of the `rounds` challenge, as a teacher might make. */
  function withCopy(change = 'runs: 3,'): string {
    const cwd = folder();
    mkdirSync(cwd, { recursive: true });
    cpSync(join(REPO_ROOT, 'examples/challenges/3-rounds'), join(cwd, 'own'), { recursive: true });
    edit(join(cwd, 'own/challenge.mjs'), 'runs: 40,', change);
    return cwd;
  }

  function withHello(): string {
    const cwd = folder();
    cpSync(join(REPO_ROOT, 'examples/challenges/1-hello'), join(cwd, 'hello'), { recursive: true });
    edit(join(cwd, 'hello/challenge.mjs'), 'runs: 20,', 'runs: 1,');
    return cwd;
  }

  it('give a hint when the starter file fails', async () => {
    const cwd = withCopy();
    expect((await lab(cwd, 'challenge', 'crash', '--start', 'mine.ts')).code).to.equal(0);
    const failed = await lab(cwd, 'challenge', 'crash', 'mine.ts', '--seed', '1');
    expect(failed.code, failed.stderr).to.equal(1);
    expectMentions(failed.stdout, '5 nodes', 'dies', 'Hint', '--hint 2');
    const [, shrunk = ''] = /--config (\S+)/.exec(failed.stdout) ?? [];
    expect((await lab(cwd, 'run', '--config', shrunk, '--quiet')).code).to.equal(1);
  });

  it("keep an edited starter file, and report a pass once it's fixed", async () => {
    const cwd = withCopy();
    expect((await lab(cwd, 'challenge', 'crash', '--start', 'mine.ts')).code).to.equal(0);
    edit(join(cwd, 'mine.ts'), 'node.ids.length', 'node.ids.length - node.f');
    expect((await lab(cwd, 'challenge', 'crash', '--start', 'mine.ts')).code).to.equal(64);
    expect((await lab(cwd, 'challenge', 'crash', 'mine.ts', '--seed', '1')).code).to.equal(0);
  });

  it('grade each submission independently, even when others hang or crash', async () => {
    const cwd = withCopy();
    const costly = quickOrLong([], ['loops.mjs', 'garbage.py', 'clock.py']);
    const names = ['crashes.py', ...costly, 'wrong.mjs', 'right.mjs'];
    const ended = await lab(
      cwd,
      'grade',
      './own',
      ...names.map(submission),
      '--seed',
      '1',
      '--out',
      'out',
    );
    expect(ended.code, ended.stdout + ended.stderr).to.equal(0);
    const grades = gradesIn(cwd);
    expect(grades.map((grade) => basename(grade.submission))).to.deep.equal(names);
    expect(grades.map(({ points }) => points)).to.deep.equal([0, ...costly.map(() => 0), 0, 3]);
    expectMentions(grades[0]!.reason, 'crashes.py', 'KeyError');
    expect(readFileSync(join(cwd, 'out/grades.csv'), 'utf8').trim().split('\n')).to.have.length(
      names.length + 1,
    );
  });

  long(
    "accept folders, zip files, and unusual file names, and mark submissions that can't run as inconclusive",
    async () => {
      const cwd = withHello();
      const [js, py] = ['mjs', 'py'].map((ending) =>
        readFileSync(join(REPO_ROOT, `examples/challenges/1-hello/solution.${ending}`)),
      );
      const files = {
        'UPPER.MJS': js!,
        'ada.py': py!,
        'json.py': py!,
        'mine.txt': py!,
        'bob/src/node.js': js!,
        'cem.zip': zipSync({ 'cem/a.py': py!, '__MACOSX/cem/._a.py': new Uint8Array(9) }),
        'dee.zip': zipSync(
          { 'a.mjs': js!, 'node_modules/x': new Uint8Array(21 * 2 ** 20) },
          { level: 0 },
        ),
        'notes.pdf': '%PDF-1.4',
        'typo.mjs': 'export default { start( }',
        'typo.py': 'def (',
      };
      for (const [name, content] of Object.entries(files)) {
        mkdirSync(join(cwd, name, '..'), { recursive: true });
        writeFileSync(join(cwd, name), content);
      }
      const names = Object.keys(files).map((name) => name.split('/')[0]!);
      await lab(cwd, 'grade', HELLO, ...names, '--seed', '1', '--out', 'out');
      expect(gradesIn(cwd).map(({ verdict }) => verdict)).to.deep.equal([
        ...Array(7).fill('pass'),
        ...Array(3).fill('unknown'),
      ]);
      expectMentions(gradesIn(cwd)[9]!.reason, 'typo.py:1', 'SyntaxError');
    },
  );

  long(
    "grade a course platform's export with one row per student, and name the file that was graded",
    async () => {
      const cwd = withHello();
      const files = {
        'moodle_1/hw1.zip': zipSync({ 'work/hello.mjs': fileOfHello('solution.mjs') }),
        'moodle_2/hello (1).mjs': fileOfHello('solution.mjs'),
        'moodle_2/crash.mjs': 'export default { start() {} };',
        'moodle_3/hw1.tar.gz': 'x',
        'cem_3_91_hello-1.py': `import helper\n${fileOfHello('solution.py').toString()}`,
        'cem_3_92_helper-1.py': '',
        'cem_3_93_murmuration.py': '',
        'classroom-dee/solution.py': fileOfHello('solution.py'),
        'classroom-dee/hello.mjs': `// Your task: ...\r\n${fileOfHello('start.mjs').toString().replaceAll('\n', '\r\n')}`,
        'classroom-eve/hello.mjs': fileOfHello('start.mjs'),
        'only2_4_94_murmuration.py': '',
        'A_5_assignsubmission_file/main.mjs': fileOfHello('solution.mjs'),
        'A_5_assignsubmission_file/hello.old.mjs': 'export default { start() {} };',
        'A_5_assignsubmission_onlinetext/onlinetext.html': '',
        'class.mjs': fileOfHello('solution.mjs')
          .toString()
          .replace('export default', 'const all =')
          .concat('export default Object.create(all);'),
      };
      for (const [name, content] of Object.entries(files)) {
        mkdirSync(join(cwd, name, '..'), { recursive: true });
        writeFileSync(join(cwd, name), content);
      }
      const names = new Set(Object.keys(files).map((name) => name.split('/')[0]!));
      mkdirSync(join(cwd, 'plain'));
      for (const [name, file] of [
        ['hw_1_1001_alice', 'start'],
        ['hw_1_1002_bob', 'solution'],
      ]) {
        writeFileSync(join(cwd, `plain/${name}.mjs`), fileOfHello(`${file}.mjs`));
        names.add(`plain/${name}.mjs`);
      }
      await lab(cwd, 'grade', HELLO, ...names, '--seed', '1', '--out', 'out');
      expect(gradesIn(cwd).map(({ file, verdict }) => `${verdict} ${file}`)).to.deep.equal([
        'pass hw1.zip/work/hello.mjs',
        'pass hello (1).mjs',
        'unknown ',
        'pass cem_3_91_hello-1.py',
        'pass solution.py',
        'fail hello.mjs',
        'unknown ',
        'pass main.mjs',
        'pass class.mjs',
        'fail hw_1_1001_alice.mjs',
        'pass hw_1_1002_bob.mjs',
      ]);
      expectMentions(gradesIn(cwd)[2]!.reason, 'hw1.tar.gz');
    },
  );

  it('mark a submission that exceeds the time limit as inconclusive instead of failing it', async () => {
    const cwd = withCopy();
    const { code } = await lab(
      cwd,
      'grade',
      'rounds',
      submission('slow.py'),
      '--limit',
      '2',
      '--out',
      'out',
    );
    expect([code, gradesIn(cwd)[0]?.verdict]).to.deep.equal([2, 'unknown']);
  });

  it("report an error in the challenge's own code instead of failing the submission", async () => {
    const cwd = withCopy();
    edit(join(cwd, 'own/checks.mjs'), 'export default', 'export defaults');
    const { code, stderr } = await lab(cwd, 'grade', './own', submission('right.mjs'));
    expect(code).to.equal(65);
    expectMentions(stderr, 'checks.mjs');
  });

  it('suggest a correction for a misspelled challenge name, and report an unknown key in challenge.mjs', async () => {
    const cwd = withCopy('rnus: 3,');
    expectMentions((await lab(cwd, 'challenge', 'rouns')).stderr, 'did you mean rounds');
    expectMentions((await lab(cwd, 'challenge', './own')).stderr, 'challenge.mjs', 'rnus');
  });
});

function fileOfHello(name: string): Buffer {
  return readFileSync(join(REPO_ROOT, 'examples/challenges/1-hello', name));
}
