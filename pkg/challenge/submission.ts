/** Finds the program in a student's submission, which can be a file, a folder, a zip file, or a Canvas export. */
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, parse, relative, resolve, sep } from 'node:path';
import { unzipSync } from 'fflate';
import { ConfigError, LabError, errorText } from '../core/errors.ts';
import { canvasFilesOf, copyCanvasFiles } from './canvas.ts';
import { starterFileOf, type Challenge } from './definition.ts';
import { isExecutable } from '../runtime/executables.ts';
import { readHead } from '../trace/folder.ts';

export type Language = 'javascript' | 'python' | 'executable';

const EXTENSIONS: readonly (readonly [RegExp, Language])[] = [
  [/\.[cm]?[jt]s$/i, 'javascript'],
  [/\.py$/i, 'python'],
];

/** Patterns that appear only in a program's main file. */
const SIGNATURES: readonly (readonly [RegExp, Language])[] = [
  [/^\s*(?:export\s+default\b|module\.exports\s*=)/m, 'javascript'],
  [/^\s*(?:murmuration\.)?run\(\s*\w/m, 'python'],
];

/** Matches the extra files and folders that come from editors, archivers, and `--start`. */
export const CLUTTER =
  /^(?:\..*|__MACOSX|__pycache__|node_modules|runs|venv|murmuration\.py|.*\.config\.[cm]?[jt]s|.*:Zone\.Identifier)$/;

const BYTES_MAX = 20 * 2 ** 20;
const FILES_MAX = 1000;
/** The size limit for a zip file. We read the whole file into memory, including entries such as `node_modules`. */
const ARCHIVE_BYTES_MAX = 256 * 2 ** 20;

/** @returns undefined if the file isn't a program that Murmuration can run. */
export function languageOf(file: string): Language | undefined {
  const named = EXTENSIONS.find(([pattern]) => pattern.test(file))?.[1];
  if (named !== undefined) return named;
  const text = submittedText(file);
  const found = SIGNATURES.find(([pattern]) => pattern.test(text))?.[1];
  // The executable bit isn't enough, because it's set on every file that's copied from Windows or a USB drive.
  const isProgram =
    isExecutable(file) &&
    (text.startsWith('#!') || statSync(file).size > BYTES_MAX || text.includes('\0'));
  return isProgram && !/^(?:%PDF|PK)/.test(text) ? 'executable' : found;
}

export interface FoundProgram {
  readonly path: string;
  /** The program's path within the submission. */
  readonly file: string;
}

const UNREADABLE_ARCHIVE = /\.(?:tar|tgz|gz|bz2|xz|zst|rar|7z)$/i;
const ZIPS_MAX = 10;

/**
 * @param scratch An empty folder for files that have to be unpacked or renamed.
 * @throws {LabError} `ERR_SUBMISSION` if the submission contains no program, or if it's unclear which one to grade.
 */
export function programIn(path: string, challenge: Challenge, scratch: string): FoundProgram {
  if (statSync(path).isDirectory()) return chooseProgram(entriesOf(path), challenge, scratch);
  const siblings = canvasFilesOf(path);
  if (siblings.length > 1 || siblings[0]?.endsWith('_murmuration.py') === true)
    return chooseProgram(copyCanvasFiles(siblings, scratch), challenge, scratch);
  if (isZip(path)) return chooseProgram(entriesOf(unpack(path, scratch)), challenge, scratch);
  if (languageOf(path) !== undefined) return { path, file: basename(path) };
  if (UNREADABLE_ARCHIVE.test(path))
    throw refusal('is in an unsupported archive format. Unpack it, or use a zip file');
  throw refusal("isn't a JavaScript, TypeScript, or Python program, and it isn't executable");
}

/** Whether a folder or zip file has several programs or archives in it, as the export of a whole class does. */
export function mayHoldSeveral(path: string, scratch: string): boolean {
  const isFolder = statSync(path).isDirectory();
  if (!isFolder && !isZip(path)) return false;
  try {
    const entries = entriesOf(isFolder ? path : unpack(path, scratch));
    return entries.filter((entry) => isMain(entry) || /\.zip$/i.test(entry.path)).length > 1;
  } catch (error) {
    // Grading has already reported why the archive can't be unpacked.
    if (error instanceof LabError) return false;
    throw error;
  }
}

const isZip = (path: string): boolean => submittedText(path).startsWith('PK\u0003\u0004');

const isMain = ({ path }: FoundProgram): boolean =>
  SIGNATURES.some(([pattern]) => pattern.test(submittedText(path)));

function entriesOf(folder: string, prefix = ''): readonly FoundProgram[] {
  return filesIn(folder)
    .slice(0, FILES_MAX)
    .map((path) => ({ path, file: join(prefix, relative(folder, path)) }));
}

function chooseProgram(
  given: readonly FoundProgram[],
  challenge: Challenge,
  scratch: string,
): FoundProgram {
  const worked = (entries: readonly FoundProgram[]): readonly FoundProgram[] =>
    programsAmong(entries).filter(({ path }) => !isStarter(path, challenge));
  const zips = worked(given).some(isMain)
    ? []
    : given.filter(({ path }) => /\.zip$/i.test(path) && isZip(path));
  const entries = [
    ...given,
    ...zips
      .slice(0, ZIPS_MAX)
      .flatMap(({ path, file }) =>
        entriesOf(unpack(path, mkdtempSync(join(scratch, 'zip-'))), file),
      ),
  ];
  const changed = worked(entries);
  const [only, second] = namedAfter(
    challenge.name,
    changed.length > 0 ? changed : programsAmong(entries),
  );
  const archive = entries.find(({ path }) => UNREADABLE_ARCHIVE.test(path));
  if (changed.length === 0 && archive !== undefined)
    throw refusal(
      `contains ${archive.file}, which is in an unsupported archive format. Unpack it, or use a zip file`,
    );
  if (only === undefined) throw refusal("doesn't contain a program");
  // Unmodified starter files all fail the same way, so it doesn't matter which one we pick.
  if (second === undefined || changed.length === 0) return only;
  throw refusal(
    `contains more than one program, including ${only.file} and ${second.file}. Keep only one, or name the one to grade "${challenge.name}" and give the others different names`,
  );
}

function programsAmong(entries: readonly FoundProgram[]): readonly FoundProgram[] {
  const code = entries.filter(({ path }) => EXTENSIONS.some(([pattern]) => pattern.test(path)));
  const others = entries.filter(
    ({ path }) => !/\.md$/i.test(path) && languageOf(path) !== undefined,
  );
  return [code.filter(isMain), code, others].find(({ length }) => length > 0) ?? [];
}

/** Prefers programs named after the challenge. Matching is loose because of suffixes like `hello (1).mjs`. */
function namedAfter(challenge: string, programs: readonly FoundProgram[]): readonly FoundProgram[] {
  const usual = ['solution', 'main', 'index'];
  const tests = [
    (file: string) => parse(file).name.toLowerCase() === challenge,
    (file: string) => wordsOf(parse(file).name) === wordsOf(challenge),
    (file: string) => mentions(parse(file).dir, challenge),
    ...usual.map((name) => (file: string) => wordsOf(parse(file).name) === name),
    ...[challenge, ...usual].flatMap((name) => [
      (file: string) => mentions(parse(file).name, name),
      (file: string) => mentions(parse(file).dir, name),
    ]),
  ];
  const groups = tests.map((test) => programs.filter(({ file }) => test(file)));
  const named = groups.find(({ length }) => length > 0) ?? programs;
  return named.length === programs.length
    ? (groups.find(({ length }) => length === 1) ?? named)
    : named;
}

const wordsOf = (text: string): string =>
  text
    .toLowerCase()
    .split(/[^a-z]+/)
    .join(' ')
    .trim();

/** Whether a file matches the starter file that `--start` writes, ignoring comments, types, and whitespace. */
function isStarter(path: string, challenge: Challenge): boolean {
  try {
    return (
      bareCodeOf(path) ===
      bareCodeOf(starterFileOf(challenge, languageOf(path) === 'python' ? '.py' : '.mjs'))
    );
  } catch (error) {
    if (error instanceof ConfigError) return false;
    throw error;
  }
}

function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !CLUTTER.test(name))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) =>
      entry.isDirectory()
        ? filesIn(join(folder, entry.name))
        : entry.isFile()
          ? [join(folder, entry.name)]
          : [],
    );
}

function unpack(archive: string, folder: string): string {
  if (statSync(archive).size > ARCHIVE_BYTES_MAX)
    throw refusal(
      `is a zip file larger than ${ARCHIVE_BYTES_MAX / 2 ** 20} MiB. Unpack it and pass the folder instead`,
    );
  let [bytes, count] = [0, 0];
  try {
    const files = unzipSync(readFileSync(archive), {
      filter: ({ name, originalSize }) => {
        if (
          name.endsWith('/') ||
          name.split(/[/\\]/).some((part) => part !== '.' && CLUTTER.test(part))
        )
          return false;
        bytes += originalSize;
        count += 1;
        if (bytes > BYTES_MAX || count > FILES_MAX)
          throw new RangeError(
            `it contains more than ${FILES_MAX} files or more than ${BYTES_MAX / 2 ** 20} MiB of data`,
          );
        return true;
      },
    });
    for (const [name, content] of Object.entries(files)) {
      const file = resolve(folder, name.replaceAll('\\', '/'));
      if (!file.startsWith(`${resolve(folder)}${sep}`)) continue;
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, content);
    }
  } catch (error) {
    throw refusal(`is a zip file that can't be unpacked: ${errorText(error)}`);
  }
  return folder;
}

/** Reads a file. For a large file, reads only the first few bytes, which are enough to identify the file type. */
export function submittedText(file: string): string {
  if (statSync(file).size <= BYTES_MAX) return readFileSync(file, 'latin1');
  return readHead(file, 4, 'latin1');
}

function refusal(text: string): LabError {
  return new LabError('ERR_SUBMISSION', `The submission ${text}.`);
}

function bareCodeOf(file: string): string {
  return submittedText(file).replaceAll(
    /^[ \t]*(?:(?:\/\/|#|import type ).*$|\/\*[^]*?\*\/|"""[^]*?""")| satisfies Protocol<any, any>|\s|\u00EF\u00BB\u00BF/gm,
    '',
  );
}

function mentions(text: string, name: string): boolean {
  return ` ${wordsOf(text)} `.includes(` ${wordsOf(name)} `);
}
