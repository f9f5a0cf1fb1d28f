/** Compares source files by their contents. Nodes load this file, so it must stay small. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { tryRead } from '../../core/errors.ts';

/** The master's copy of a source file of an external program. */
export interface Script {
  readonly path: string;
  /** Undefined if the master can't find or read the file. */
  readonly digest?: string | undefined;
  /** A `main` file is one that the command names. A `neighbor` may not be part of the program at all. */
  readonly role: 'main' | 'import' | 'neighbor';
}

/** Reads a file with normalized line endings, because Git converts them to suit the platform. */
export function normalizedText(path: string): string {
  return readFileSync(path, 'latin1').replaceAll('\r\n', '\n');
}

export function scriptDigest(path: string): string | undefined {
  return tryRead(() => hash('sha256', normalizedText(path)));
}

/** Compares this machine's copies with the master's. */
export function compareCopies(
  scripts: readonly Script[],
): Readonly<Record<'changed' | 'missing', readonly string[]>> {
  const [changed, missing]: [string[], string[]] = [[], []];
  for (const { path, digest, role } of scripts) {
    const own = digest && scriptDigest(path);
    if (own === digest) continue;
    if (own !== undefined) changed.push(path);
    else if (role !== 'neighbor') missing.push(path);
  }
  return { changed, missing };
}
