/** Collects the parts of a sweep or search from their folders, and checks that each is there once and finished. */
import { LabError } from '../core/errors.ts';
import { shardText, type Shard } from './shard.ts';
import { groupBy } from '../core/maps.ts';

export interface ShardResult {
  readonly shard: Shard;
  /** The number of runs that are still to be done. */
  readonly missing: number;
}

interface FolderPart<T extends ShardResult> {
  readonly folder: string;
  readonly part: T;
}

/**
 * @param read Reads the part in a folder. It throws a `LabError` when there is none, or it belongs to another sweep
 *   or search.
 * @returns the parts in order.
 * @throws {LabError} `ERR_PARTS`, which lists every missing, duplicate, foreign or unfinished part.
 */
export function collectParts<T extends ShardResult>(
  folders: readonly string[],
  read: (folder: string) => T,
): readonly T[] {
  const foreign: string[] = [];
  const found = folders.flatMap((folder): readonly FolderPart<T>[] => {
    try {
      return [{ folder, part: read(folder) }];
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      foreign.push(`${folder}: ${error.message}`);
      return [];
    }
  });
  const unfinished = found.flatMap(({ folder, part: { missing, shard } }) =>
    missing === 0
      ? []
      : [
          `${folder}: part ${shardText(shard)} is not finished (runs missing: ${missing}); run its command again`,
        ],
  );
  const problems = [...foreign, ...unfinished, ...coverageProblems(found)];
  if (problems.length > 0) {
    const message = `the parts cannot be merged\n  ${problems.join('\n  ')}`;
    throw new LabError('ERR_PARTS', message);
  }
  return found.map(({ part }) => part).toSorted((a, b) => a.shard.part - b.shard.part);
}

/** Why the parts do not form a complete set. */
function coverageProblems(found: readonly FolderPart<ShardResult>[]): readonly string[] {
  const divisions = groupFolders(found, ({ part }) => part.shard.of);
  if (divisions.size > 1) {
    return [...divisions].map(
      ([of, folders]) => `${of === 1 ? 'complete' : `of ${of} parts`}: ${folders.join(', ')}`,
    );
  }
  return [...divisions.keys()].flatMap((of) => {
    const folders = groupFolders(found, ({ part }) => part.shard.part);
    const all = Array.from({ length: of }, (_, index) => index + 1);
    const missing = all.filter((part) => !folders.has(part));
    return [
      ...[...folders]
        .filter(([, same]) => same.length > 1)
        .map(([part, same]) => `part ${part}/${of} is there more than once: ${same.join(', ')}`),
      ...(missing.length === 0 ? [] : [`of ${of} parts these are missing: ${missing.join(', ')}`]),
    ];
  });
}

function groupFolders<T extends ShardResult>(
  found: readonly FolderPart<T>[],
  keyOf: (found: FolderPart<T>) => number,
): ReadonlyMap<number, readonly string[]> {
  const groups = [...groupBy(found, keyOf)];
  return new Map(groups.map(([key, parts]) => [key, parts.map(({ folder }) => folder)]));
}
