/** Collects the shards of a sweep or search from their folders. Checks that none are unfinished or duplicated. */
import { LabError } from '../../core/errors.ts';
import { shardText, type Shard } from './shard.ts';
import { groupBy } from '../../core/maps.ts';

export interface ShardResult {
  readonly shard: Shard;
  /** The number of this shard's runs that haven't finished. */
  readonly missing: number;
}

interface FolderPart<T extends ShardResult> {
  readonly folder: string;
  readonly part: T;
}

/**
 * @param read Reads the part in a folder. It throws a `LabError` if there's no part, or if the part belongs to a
 *   different sweep or search.
 * @returns the parts in order.
 * @throws {LabError} `ERR_PARTS`, listing every missing, duplicate, unrelated, or unfinished part.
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
          `${folder}: Part ${shardText(shard)} didn't finish (runs missing: ${missing}). Run its command again.`,
        ],
  );
  const problems = [...foreign, ...unfinished, ...coverageProblems(found)];
  if (problems.length > 0) {
    const message = `Can't merge the parts:\n  ${problems.join('\n  ')}`;
    throw new LabError('ERR_PARTS', message);
  }
  return found.map(({ part }) => part).toSorted((a, b) => a.shard.part - b.shard.part);
}

/** Lists the reasons that the parts don't form a complete set. */
function coverageProblems(found: readonly FolderPart<ShardResult>[]): readonly string[] {
  const divisions = groupFolders(found, ({ part }) => part.shard.of);
  if (divisions.size > 1) {
    return [...divisions].map(
      ([of, folders]) =>
        `${of === 1 ? 'Not split' : `Split into ${of} parts`}: ${folders.join(', ')}`,
    );
  }
  return [...divisions.keys()].flatMap((of) => {
    const folders = groupFolders(found, ({ part }) => part.shard.part);
    const all = Array.from({ length: of }, (_, index) => index + 1);
    const missing = all.filter((part) => !folders.has(part));
    return [
      ...[...folders]
        .filter(([, same]) => same.length > 1)
        .map(([part, same]) => `Part ${part}/${of} appears more than once: ${same.join(', ')}`),
      ...(missing.length === 0 ? [] : [`Missing parts (out of ${of}): ${missing.join(', ')}`]),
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
