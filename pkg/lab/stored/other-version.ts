/**
 * Handles stored runs that another version of Murmuration made. Any version can change a seed's schedule, a check, or
 * a metric, so sweeps and searches repeat those runs instead of counting them.
 */
import { basename } from 'node:path';
import { backUpFile } from '../../trace/folder.ts';
import { OWN_VERSION } from './own-version.ts';
import { joinWords } from '../../core/wording.ts';

/** Names the version that made the runs, or returns undefined if this version made them. */
export function otherVersionOf({
  build,
}: {
  readonly build?: string | undefined;
}): string | undefined {
  if (build === OWN_VERSION) return undefined;
  return build === undefined ? 'an earlier version of Murmuration' : `Murmuration ${build}`;
}

/** Backs up a file of runs that are about to be repeated, along with their results. Returns a message that says so. */
export function retireRuns(
  file: string,
  otherVersion: string,
  results: readonly string[] = [],
): string {
  const backups = [file, ...results].map((path) => basename(backUpFile(path)));
  return `The runs in ${basename(file)} are from ${otherVersion}, so they'll be repeated. The old results are backed up as ${joinWords(backups)}.`;
}
