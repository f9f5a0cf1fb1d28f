/** `grade`: checks the submissions of a class, and writes a table with points and one reason for each. */
import { existsSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gradeAttempt, type Grade, notGraded } from '../challenge/grader.ts';
import { canvasStudentOf } from '../challenge/canvas.ts';
import { validateChallenge } from '../challenge/judge.ts';
import { count } from '../core/wording.ts';
import { csvLine } from '../lab/csv.ts';
import { shellWord } from '../lab/launch/shell.ts';
import { RunFolder } from '../lab/run-folder.ts';
import { drawSeed } from '../lab/run.ts';
import { loadChallengeByName, demandWholeNumber } from './challenge.ts';
import { listenForInterrupt, UsageError, defineCommand } from './command.ts';
import { EXIT } from './exit-codes.ts';
import { commandText, displayPath } from './invocation.ts';
import { isHelpOrVersion, createParser } from './parser.ts';
import { labelledLine } from './view/verdict-lines.ts';
import { printable } from './view/printable.ts';
import { numberOption, stringOption } from './option-types.ts';

const COLUMNS = ['submission', 'verdict', 'points', 'of', 'world', 'promise', 'reason'] as const;

/** Files that `submissions/*` matches but that are not submissions. */
const IGNORED = new Set(['murmuration.py', '__pycache__']);

export const main = defineCommand('grade', async (argv, script) => {
  const args = await createParser(argv, script, Infinity)
    .option('seed', numberOption('The first seed, the same for all submissions'))
    .option('limit', {
      ...numberOption('Seconds after which a submission is stopped'),
      default: 180,
    })
    .option('out', stringOption('The folder for grades.csv and grades.json'))
    .usage(
      '$0 NAME submissions/*\n\nGives each submission a point for each world of the challenge that it passes.',
    )
    .parseAsync();
  if (isHelpOrVersion(args)) return EXIT.pass;
  const [name, ...paths] = args._.map(String);
  const programs = onePerStudent(paths.filter((path) => !IGNORED.has(basename(path))));
  if (name === undefined || programs.length === 0) {
    throw new UsageError(`name a challenge and its submissions: ${script} rounds submissions/*`);
  }
  const missing = programs.find((path) => !existsSync(path));
  if (missing !== undefined) throw new UsageError(`there is no file ${missing}`);
  if (!(args.limit > 0 && args.limit <= 86_400))
    throw new UsageError('--limit needs seconds, above 0 and up to 86400');
  if (args.out !== undefined && existsSync(join(args.out, 'grades.csv'))) {
    throw new UsageError(`--out ${args.out} holds grades already; choose another folder`);
  }
  const seed = demandWholeNumber('--seed', args.seed ?? drawSeed());
  const challenge = await loadChallengeByName(name);
  validateChallenge(challenge);
  const folder = RunFolder.create(args.out, `${challenge.name}-grades`).path;
  process.stdout.write(
    `${challenge.title}: ${count(programs.length, 'submission')}, seed ${seed}\n\n`,
  );

  const width = Math.max(...programs.map(({ length }) => length));
  const grades: Grade[] = [];
  const { signal, dispose } = listenForInterrupt();
  try {
    // One at a time, so that no submission slows down another.
    for (const program of programs) {
      if (signal.aborted) break;
      const grade = await gradeAttempt({ challenge, program, seed }, args.limit, signal);
      grades.push(grade);
      const waiting = programs
        .slice(grades.length)
        .map((other) => notGraded({ challenge, program: other, seed }));
      writeGrades(folder, { challenge: challenge.name, seed }, [...grades, ...waiting]);
      const { verdict, points, of, reason, file } = grade;
      const which = file === '' || file === basename(program) ? '' : `${file}: `;
      process.stdout.write(
        printable(
          `  ${program.padEnd(width)}  ${verdict.padEnd(7)}  ${points} of ${of}  ${which}${reason}\n`,
        ),
      );
    }
  } finally {
    dispose();
  }
  const left = programs.slice(grades.length);
  if (left.length > 0)
    process.stdout.write(printable(`\nInterrupted. Not graded: ${left.join(', ')}\n`));
  const tables = labelledLine('results', `${displayPath(folder)}: grades.csv, grades.json`);
  const again = labelledLine(
    'explain one',
    `${commandText('challenge')} ${shellWord(name)} FILE --seed ${seed}`,
  );
  process.stdout.write(`\n${tables}\n${again}\n`);
  return signal.aborted || grades.some(({ verdict }) => verdict === 'unknown')
    ? EXIT.unknown
    : EXIT.pass;
});

const MOODLE_NOTE = /_assignsubmission_(?:onlinetext|comments)/;

/** One file of a student stands for all that Canvas has exported. Moodle has a second folder for typed text. */
function onePerStudent(paths: readonly string[]): readonly string[] {
  const students = paths.map((path) => canvasStudentOf(path));
  const isNote = (path: string): boolean =>
    MOODLE_NOTE.test(path) && paths.includes(path.replace(MOODLE_NOTE, '_assignsubmission_file'));
  return paths.filter((path, i) =>
    students[i] === undefined ? !isNote(path) : students.indexOf(students[i]) === i,
  );
}

function writeGrades(
  folder: string,
  head: { readonly challenge: string; readonly seed: number },
  grades: readonly Grade[],
): void {
  const rows = grades.map((grade) => [
    ...COLUMNS.map((column) => grade[column]),
    head.seed,
    grade.file,
  ]);
  writeFileSync(
    join(folder, 'grades.csv'),
    [[...COLUMNS, 'seed', 'file'], ...rows].map(csvLine).join(''),
  );
  writeFileSync(
    join(folder, 'grades.json'),
    `${JSON.stringify({ version: 1, ...head, grades }, null, 2)}\n`,
  );
}
