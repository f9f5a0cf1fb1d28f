/** Divides the seeds of a search into parts, and merges the results of the parts. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LabError } from '../../core/errors.ts';
import { collectParts } from '../shard-results.ts';
import { isSameExperiment } from '../same-experiment.ts';
import { shardSchema, type Shard } from '../shard.ts';
import type { SearchOutcome } from './search.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import * as z from 'zod';

interface Seeds {
  readonly firstSeed: number;
  /** Seeds `firstSeed` ... `firstSeed + runs - 1`. */
  readonly runs: number;
}

/** The consecutive seeds of a part. Parts differ in size by at most one. */
export function seedsOf({ part, of }: Shard, { firstSeed, runs }: Seeds): Seeds {
  const from = Math.floor((runs * (part - 1)) / of);
  const to = Math.floor((runs * part) / of);
  return { firstSeed: firstSeed + from, runs: to - from };
}

/** The parameters that all parts of a search must share. */
export interface SearchTask extends Seeds {
  readonly config: ExperimentConfig;
  readonly swarm: boolean;
  readonly fast: boolean;
  readonly check: string | undefined;
}

export interface MergedSearch {
  readonly outcome: SearchOutcome;
  readonly seconds: number;
}

const count = z.int().min(0);

/** The fields of `search.json` that merging needs. */
const reportSchema = z.object({
  version: z.literal(1),
  shard: shardSchema,
  config: z.unknown(),
  firstSeed: count,
  runs: count,
  swarm: z.boolean(),
  fast: z.boolean(),
  check: z.string().optional(),
  tally: z.object({ pass: count, fail: count, unknown: count }),
  failed: count.optional(),
  failedCheck: z.string().optional(),
  leanRuns: count.optional(),
  unknown: count.optional(),
  seen: z.record(z.string(), count).optional(),
  seconds: z.number(),
});

/**
 * @returns what the complete search would have found; the seconds are those of all parts together.
 * @throws {LabError} `ERR_PARTS` when the folders do not hold each part once and finished.
 */
export function mergeSearch(folders: readonly string[], task: SearchTask): MergedSearch {
  const parts = collectParts(folders, (folder) => readPart(folder, task));
  const decisive = parts.findIndex(({ failed }) => failed !== undefined);
  // If a search fails, the seeds after the failure are not counted.
  const counted = decisive < 0 ? parts : parts.slice(0, decisive + 1);
  const tally = { pass: 0, fail: 0, unknown: 0 };
  for (const part of counted) {
    for (const verdict of ['pass', 'fail', 'unknown'] as const)
      tally[verdict] += part.tally[verdict];
  }
  const failedCheck = parts[decisive]?.failedCheck;
  const leanRuns = counted.reduce((sum, part) => sum + (part.leanRuns ?? 0), 0);
  return {
    outcome: {
      tally,
      ...(failedCheck === undefined ? {} : { failedCheck }),
      ...(leanRuns === 0 ? {} : { leanRuns }),
      failed: parts[decisive]?.failed,
      unknown: counted.find(({ unknown }) => unknown !== undefined)?.unknown,
      ...seenIn(counted),
    },
    seconds: parts.reduce((sum, { seconds }) => sum + seconds, 0),
  };
}

/** For each condition of `sometimes`, the number of runs in all parts that met it. */
function seenIn(parts: readonly SearchPart[]): Pick<SearchOutcome, 'seen'> {
  const seen: Record<string, number> = {};
  for (const part of parts)
    for (const [name, runs] of Object.entries(part.seen ?? {}))
      seen[name] = (seen[name] ?? 0) + runs;
  return Object.keys(seen).length === 0 ? {} : { seen };
}

type SearchPart = z.infer<typeof reportSchema> & { readonly missing: number };

function readPart(folder: string, task: SearchTask): SearchPart {
  const { data: part } = reportSchema.safeParse(readJson(join(folder, 'search.json')));
  if (part === undefined) {
    throw new LabError('ERR_PARTS', 'has no search.json of a part that has ended');
  }
  const { firstSeed, runs } = seedsOf(part.shard, task);
  const isSame =
    isSameExperiment(part.config, task.config) &&
    [firstSeed, runs, task.swarm, task.fast, task.check].join() ===
      [part.firstSeed, part.runs, part.swarm, part.fast, part.check].join();
  if (!isSame) {
    throw new LabError('ERR_PARTS', 'is of another search; merge with the options of the parts');
  }
  const { tally, failed } = part;
  const last = failed ?? firstSeed + runs - 1;
  return { ...part, missing: last - firstSeed + 1 - tally.pass - tally.fail - tally.unknown };
}

/** @returns undefined when the file is missing or is not JSON. */
function readJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}
