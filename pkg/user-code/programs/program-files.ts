/**
 * Finds the files of an external program in any language: the files on its command line, plus any files that those
 * import or read. We search the code for file names instead of parsing it, so the result can include a file that the
 * code only mentions.
 *
 * Installed libraries and the source of a compiled program aren't covered. If a program's output is mistaken for an
 * input, the user can give it a name that ends in `.log` or `.out` (see `OUTPUT`).
 */
import { lstatSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, extname, isAbsolute, join, parse, resolve } from 'node:path';
import { tryRead } from '../../core/errors.ts';

/** Files larger than this aren't scanned for imports. */
const SOURCE_BYTES_MAX = 1_000_000;
const FILES_MAX = 2000;

/** Files that a program or Murmuration writes, as opposed to source files. */
const OUTPUT = /\.(?:log|out|jsonl|html|svg|pyc)$/i;
const DATA = /^\.|\.(?:ya?ml|json|[ct]sv|txt|dat|db|sqlite|md|png|pdf|lock)$/i;

const EXTENSIONS: Readonly<Record<string, string>> = { python: '.py', node: '.js', ruby: '.rb' };

/** JavaScript and TypeScript extensions. These files can import each other. */
const SCRIPT = /^\.[cm]?[jt]s$/;

/** Whether a file holds data rather than code. A program may read such a file, but it may also write it. */
export function isData(path: string): boolean {
  return DATA.test(basename(path));
}

/** @param command The command line, with absolute paths. */
export function programFiles(command: readonly string[]): readonly string[] {
  const paths = command.filter(
    (word) => isAbsolute(word) && (!OUTPUT.test(word) || word === command[0]),
  );
  const named = paths.flatMap((path) =>
    isFolder(path) ? codeIn(path) : isFile(path) ? [path] : [],
  );
  const found = new Set(named.length > 0 ? named : unnamedFiles(command));
  const roots = paths.map((path) => dirname(path));
  for (const file of found) {
    if (found.size >= FILES_MAX) break;
    for (const other of importsOf(file, roots)) found.add(other);
  }
  return [...found];
}

/** Handles a command with no paths. Returns the Python module passed to `-m`, or else the executable itself. */
function unnamedFiles([name = '', ...args]: readonly string[]): readonly string[] {
  const module = args.includes('-m') ? args[args.indexOf('-m') + 1] : undefined;
  const words = new Set([...(module?.split('.') ?? []), '__main__']);
  const own = module === undefined ? [] : mentionedIn(process.cwd(), words, '.py');
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  return own.length > 0
    ? own
    : folders
        .map((folder) => resolve(folder, name))
        .filter(isFile)
        .slice(0, 1);
}

/** Returns undefined for data, compiled programs, and files that we aren't allowed to read. */
export function sourceText(file: string): string | undefined {
  return tryRead(() => {
    if (isData(file) || statSync(file).size > SOURCE_BYTES_MAX) return undefined;
    const text = readFileSync(file, 'utf8');
    return text.includes('\0') ? undefined : text;
  });
}

/** @param roots Additional folders that the language may search for imports. */
function importsOf(file: string, roots: readonly string[]): readonly string[] {
  const text = sourceText(file);
  // Our library imports nothing of the user's, but its words could match any file nearby.
  if (text === undefined || basename(file) === 'murmuration.py') return [];
  const [folder, extension] = [dirname(file), extensionOf(file, text)];
  // Ignore lines that write a file, because they name an output rather than an input.
  const code = text
    .replaceAll(/^\s*(?:#|\/\/|--)(?!include).*$/gm, '')
    .replaceAll(/>>?\s*[\w./"'-]+\.\w+/g, '')
    .replaceAll(/^.*(?:open\(.*["'][wax][bt+]*["']|(?:write|append)File).*$/gm, '');
  // Find quoted relative paths, such as './quorum.mjs' or '../lib/quorum'. Some may be folders to search for imports.
  const quoted = [...code.matchAll(/["'](\.\.?(?:\/[\w.\-/]*)?)["']/g)].map(([, path = '']) =>
    resolve(folder, path),
  );
  const words = new Set([
    ...(code.match(/[\w-]+/g) ?? []),
    ...(code.match(/[\w-][\w.-]*\.\w+/g) ?? []),
  ]);
  const folders = [
    folder,
    ...roots,
    ...(lstatSync(file).isSymbolicLink() ? [dirname(resolve(folder, readlinkSync(file)))] : []),
    // Python scripts often compute the path to their parent folder, or to a folder in it.
    ...(code.includes('sys.path') ? [dirname(folder)] : []),
    ...quoted.map((path) => (isFolder(path) ? path : dirname(path))),
  ];
  return [
    ...quoted.filter(isFile),
    ...[...new Set(folders)].flatMap((each) => mentionedIn(each, words, extension)),
  ].filter((path) => !OUTPUT.test(path));
}

/** Returns a script's extension, or infers one from its shebang line. */
function extensionOf(file: string, text: string): string {
  const interpreter = /^#!.*\b(python|node|ruby)/.exec(text)?.[1] ?? '';
  return extname(file) || (EXTENSIONS[interpreter] ?? '');
}

/**
 * Finds the files in `folder` whose names appear in `words`, and recurses into subfolders whose names appear there. For
 * files in the script's own language, `words` can omit the extension.
 */
function mentionedIn(
  folder: string,
  words: ReadonlySet<string>,
  extension: string,
  depth = 0,
): readonly string[] {
  return namesIn(folder).flatMap((name) => {
    const path = join(folder, name);
    if (words.has(name) && isFolder(path))
      return depth < 8 ? mentionedIn(path, words, extension, depth + 1) : [];
    const { name: stem, ext } = parse(name);
    const isLanguage = ext === extension || (SCRIPT.test(ext) && SCRIPT.test(extension));
    const isMentioned = words.has(stem) || (depth > 0 && (stem === '__init__' || stem === 'index'));
    // Exclude experiment files and documentation. Programs often mention them, but they aren't part of the code.
    const isNamed = !/^(?:|\.ya?ml|\.md)$/.test(ext) && words.has(name);
    return (isNamed || (isLanguage && isMentioned)) && isFile(path) ? [path] : [];
  });
}

export function codeIn(folder: string): readonly string[] {
  return namesIn(folder)
    .filter((name) => !OUTPUT.test(name) && !DATA.test(name))
    .map((name) => join(folder, name))
    .filter(isFile);
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).toSorted();
  } catch {
    // Treat an unreadable folder as empty, because the program can't import from it either.
    return [];
  }
}

export const isFile = (path: string): boolean => tryRead(() => statSync(path).isFile()) === true;
const isFolder = (path: string): boolean => tryRead(() => statSync(path).isDirectory()) === true;
