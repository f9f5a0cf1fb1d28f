/** File system helpers for the output of runs: folders, links and atomic writes. */
import {
  lstatSync,
  mkdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, relative } from 'node:path';
import { errorCode } from '../core/errors.ts';

export function exists(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false }) !== undefined;
}

/** Creates a folder and its parents. Node's recursive `mkdir` loops forever where the system refuses, as in /proc. */
export function makeFolder(path: string): void {
  if (exists(path)) return;
  const parent = dirname(path);
  if (parent !== path) makeFolder(parent);
  try {
    mkdirSync(path);
  } catch (error) {
    // Another process has just created it.
    if (errorCode(error) !== 'EEXIST') throw error;
  }
}

/**
 * Creates a folder that no other run uses, even if several start at the same time.
 * @returns its path, with a numeric suffix if the requested path is taken.
 */
export function makeFreshFolder(path: string): string {
  makeFolder(dirname(path));
  for (let i = 1; ; i++) {
    const candidate = i === 1 ? path : `${path}-${i}`;
    try {
      mkdirSync(candidate);
      return candidate;
    } catch (error) {
      if (errorCode(error) !== 'EEXIST') throw error;
    }
  }
}

/**
 * Creates or redirects a symbolic link to a folder atomically, as other processes may do the same at the same time.
 * The link is only a convenience: if it cannot be created, as on some file systems, a stale link is removed.
 * @throws {Error} when the path exists and is not a link.
 */
export function linkFolder(link: string, folder: string): void {
  const stats = lstatSync(link, { throwIfNoEntry: false });
  if (stats !== undefined && !stats.isSymbolicLink()) throw new Error(`${link} is not a link`);
  const draft = `${link}.${process.pid}.${basename(folder)}`;
  try {
    symlinkSync(relative(dirname(link), folder), draft, 'junction');
    renameSync(draft, link);
  } catch {
    for (const path of [draft, link]) removeLink(path);
  }
}

function removeLink(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // If the folder is not writable, the next write reports that.
  }
}

/** Writes a file atomically, so that a reader never sees half of it. A failed write leaves no partial file. */
export function replaceFile(path: string, text: string): void {
  const part = `${path}.part`;
  try {
    writeFileSync(part, text);
    renameSync(part, path);
  } catch (error) {
    rmSync(part, { force: true });
    throw error;
  }
}

/** A moment in local time, for the names of folders: `20261120` and `142501`. */
export function localStamp(time: Date): { readonly day: string; readonly time: string } {
  return {
    day: twoDigitsEach(time.getFullYear(), time.getMonth() + 1, time.getDate()),
    time: twoDigitsEach(time.getHours(), time.getMinutes(), time.getSeconds()),
  };
}

function twoDigitsEach(...parts: readonly number[]): string {
  return parts.map((part) => String(part).padStart(2, '0')).join('');
}
