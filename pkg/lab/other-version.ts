/**
 * Handles stored runs that another version of Murmuration made. Any version can change a seed's schedule, a check, or
 * a metric, so sweeps and searches repeat those runs instead of counting them.
 */
import { basename } from 'node:path';
import { backUpFile } from '../trace/folder.ts';
import { OWN_VERSION } from './own-version.ts';

/** Names the version that made the runs, or returns undefined if this version made them. */
export function otherVersionOf({
  build,
}: {
  readonly build?: string | undefined;
}): string | undefined {
  if (build === OWN_VERSION) return undefined;
  return build === undefined ? 'an earlier version of Murmuration' : `Murmuration ${build}`;
}

/** Backs up a file of runs that are about to be repeated, and returns a message that says so. */
export function retireRuns(file: string, otherVersion: string): string {
  const backup = basename(backUpFile(file));
  return `The runs in ${basename(file)} are from ${otherVersion}, so they'll be repeated. The old file is now ${backup}.`;
}
