/** Identifies the output folders of runs, sweeps, searches, and Maelstrom tests. */
import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { exists } from '../../trace/folder.ts';

/** The files that identify each kind of folder. */
export const MARKER_FILES = [
  ['result.json', 'run'],
  ['runs.jsonl', 'sweep'],
  ['search.json', 'search'],
  ['node-logs', 'Maelstrom test'],
] as const;

export type OutputKind = (typeof MARKER_FILES)[number][1];

export interface StoredFolder {
  readonly path: string;
  readonly holds: OutputKind;
  readonly page: string;
}

/**
 * @param path The folder, or a file in it.
 * @returns undefined if it isn't a Murmuration output folder.
 */
export function findStoredFolder(path: string): StoredFolder | undefined {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const parent = dirname(path);
  // For a file, also try the grandparent folder, because log files are in a subfolder.
  for (const folder of isFolder ? [path] : [parent, dirname(parent)]) {
    const holds = outputKindIn(folder);
    if (holds !== undefined) return { path: folder, holds, page: join(folder, 'report.html') };
  }
  return undefined;
}

/** @returns undefined if the folder has no output that we can read or resume. */
function outputKindIn(folder: string): OutputKind | undefined {
  return MARKER_FILES.find(([file]) => exists(join(folder, file)))?.[1];
}
