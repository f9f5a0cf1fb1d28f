/**
 * Tracks the files of a run that hasn't finished. The list lets the next attempt move those files out of its way
 * without touching anyone else's.
 */
import {
  appendFileSync,
  copyFileSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { exists, makeFolder, makeFreshFolder } from '../../trace/folder.ts';
import { type OutputFiles, isOwnFile } from './own-files.ts';

/** Has one path per line, relative to the run folder. */
const LIST = 'unfinished.txt';

/** The start of the list's first line, which tells it apart from a user's file with the same name. */
const MARK = "# This run hasn't finished.";

const HEADER = `${MARK} Repeating it in this folder will move these files to a subfolder:\n`;

export function isUnfinished(folder: string): boolean {
  const list = join(folder, LIST);
  return exists(list) && readFileSync(list, 'utf8').startsWith(MARK);
}

export function markUnfinished(folder: string): void {
  if (!exists(join(folder, LIST))) appendFileSync(join(folder, LIST), HEADER);
}

export function markFinished(folder: string): void {
  if (isUnfinished(folder)) rmSync(join(folder, LIST));
}

/** Adds files that Murmuration writes to the list. Does nothing if the run has finished. */
export function listRunFiles(folder: string, paths: readonly string[]): void {
  if (!isUnfinished(folder)) return;
  appendFileSync(join(folder, LIST), paths.map((path) => `${relative(folder, path)}\n`).join(''));
}

/** Leaves out the files that belong to the folder's unfinished run, if it has one. */
export function withoutListedFiles(folder: string, files: OutputFiles): OutputFiles {
  const listed = listedFiles(folder);
  return Object.fromEntries(Object.entries(files).filter(([name]) => !listed.has(name)));
}

/**
 * Moves an unfinished run to a new subfolder. We never delete it, because a killed run's trace can hold a failure that
 * nobody has checked for. The list is removed last, so that this can be interrupted too.
 * @returns the subfolder.
 */
export function setRunAside(folder: string): string {
  const subfolder = makeFreshFolder(join(folder, 'interrupted'));
  for (const name of listedFiles(folder)) {
    const [from, to] = [join(folder, name), join(subfolder, name)];
    if (!exists(from) || !isInside(folder, from)) continue;
    makeFolder(dirname(to));
    // A bundle also stays where it is, because the experiment may be a copy of `config.yaml` that refers to it.
    if (isOwnFile(from, 'bundle')) copyFileSync(from, to);
    else renameSync(from, to);
  }
  markFinished(folder);
  return subfolder;
}

function listedFiles(folder: string): ReadonlySet<string> {
  if (!isUnfinished(folder)) return new Set();
  const [, ...names] = readFileSync(join(folder, LIST), 'utf8').split('\n');
  return new Set(names.filter((name) => name !== ''));
}

function isInside(folder: string, file: string): boolean {
  return relative(realpathSync(folder), realpathSync(dirname(file))).split(sep)[0] !== '..';
}
