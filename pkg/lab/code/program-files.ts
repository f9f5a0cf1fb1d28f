/**
 * Finds the files of an external program in any language: those that its command names, and what they import or read. An import
 * is recognized by name, not by syntax, so a file may be counted that is only mentioned.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, extname, isAbsolute, join, parse, resolve } from 'node:path';

/** Larger files are not searched for imports. */
const SOURCE_BYTES_MAX = 1_000_000;
const FILES_MAX = 2000;

/** What a program or the lab writes, rather than what a program is made of. */
const OUTPUT = /\.(?:log|out|jsonl|html|svg|pyc)$/i;
const DATA = /^\.|\.(?:ya?ml|json|[ct]sv|txt|dat|db|sqlite|md|png|pdf|lock)$/i;

const EXTENSIONS: Readonly<Record<string, string>> = { python: '.py', node: '.js', ruby: '.rb' };

/** Extensions whose files import each other. */
const SCRIPT = /^\.[cm]?[jt]s$/;

/** Whether a file holds data rather than code. A program may read it, but may as well write it. */
export function isData(path: string): boolean {
  return DATA.test(basename(path));
}

/** @param command Its paths are absolute. */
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

/** For a command without paths: the Python module of `-m`, or else the program itself. */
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

/** @param roots Further folders in which the language may look. */
function importsOf(file: string, roots: readonly string[]): readonly string[] {
  if (isData(file) || statSync(file).size > SOURCE_BYTES_MAX) return [];
  const text = readFileSync(file, 'utf8');
  if (text.includes('\0')) return [];
  const [folder, extension] = [dirname(file), extensionOf(file, text)];
  // A line that writes a file names an output, not an input.
  const code = text
    .replaceAll(/^\s*(?:#|\/\/|--)(?!include).*$/gm, '')
    .replaceAll(/>>?\s*[\w./"'-]+\.\w+/g, '')
    .replaceAll(/^.*(?:open\(.*["'][wax][bt+]*["']|(?:write|append)File).*$/gm, '');
  // Such as './quorum.mjs', '../lib/quorum', or a folder that is added to the search path.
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
    ...quoted.map((path) => (isFolder(path) ? path : dirname(path))),
  ];
  return [
    ...quoted.filter(isFile),
    ...[...new Set(folders)].flatMap((each) => mentionedIn(each, words, extension)),
  ].filter((path) => !OUTPUT.test(path));
}

/** The extension of a script that may have none. */
function extensionOf(file: string, text: string): string {
  const interpreter = /^#!.*\b(python|node|ruby)/.exec(text)?.[1] ?? '';
  return extname(file) || (EXTENSIONS[interpreter] ?? '');
}

/** The files whose names are among the words, also in such folders below. Those of this language need no extension. */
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
    // A program may well mention its experiment or its manual.
    const isNamed = !/^(?:|\.ya?ml|\.md)$/.test(ext) && words.has(name);
    return (isNamed || (isLanguage && isMentioned)) && isFile(path) ? [path] : [];
  });
}

function codeIn(folder: string): readonly string[] {
  return namesIn(folder)
    .filter((name) => !OUTPUT.test(name) && !DATA.test(name))
    .map((name) => join(folder, name))
    .filter(isFile);
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).toSorted();
  } catch {
    // The program cannot import from a folder that cannot be read.
    return [];
  }
}

function statOf(path: string): ReturnType<typeof statSync> {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

const isFile = (path: string): boolean => statOf(path)?.isFile() === true;
const isFolder = (path: string): boolean => statOf(path)?.isDirectory() === true;
