/** Compares source files by their contents. Nodes load this file, so it must stay small. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';

/** The master's copy of a source file of an external program. */
export interface Script {
  readonly path: string;
  /** Undefined if the master can't read the file. */
  readonly digest?: string | undefined;
  /** Whether the program's command names the file. Other files may not be part of the program at all. */
  readonly isNamed: boolean;
}

/** Reads a file with normalized line endings, because Git converts them to suit the platform. */
export function normalizedText(path: string): string {
  return readFileSync(path, 'latin1').replaceAll('\r\n', '\n');
}

export function scriptDigest(path: string): string | undefined {
  try {
    return hash('sha256', normalizedText(path));
  } catch {
    return undefined;
  }
}

/** Lists the files that differ on this machine. A missing file doesn't count, because nothing can run it by mistake. */
export function outdatedFiles(scripts: readonly Script[]): readonly string[] {
  return scripts
    .filter(({ path, digest }) => digest !== undefined && (scriptDigest(path) ?? digest) !== digest)
    .map(({ path }) => path);
}
