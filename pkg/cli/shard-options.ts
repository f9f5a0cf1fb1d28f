/** The options that split sweeps and searches across machines (`--shard`, `--merge`) and cores (`--jobs`). */
import type { Argv } from 'yargs';
import { UNSHARDED, parseShard, type Shard } from '../lab/shard.ts';
import { UsageError } from './command.ts';
import { numberOption, stringOption } from './option-types.ts';

export interface ShardArguments {
  readonly shard: string | undefined;
  readonly merge: readonly string[] | undefined;
  readonly jobs: number | undefined;
}

export function withShardOptions<T>(argv: Argv<T>) {
  return argv.options({
    shard: stringOption('Do one part of a sweep or search: --shard 3/8 does the third of eight'),
    merge: {
      ...stringOption('Make the complete result from the folders of all parts: --merge part-*'),
      array: true,
    },
    jobs: numberOption('How many processor cores a sweep or search may use (default: all)'),
  });
}

/**
 * The shard that the options select.
 * @param runs The number of runs in the complete sweep or search.
 * @throws {UsageError} if an option, or their combination, is invalid.
 */
export function shardFrom(
  { shard: text, merge, jobs, open }: ShardArguments & { readonly open: boolean },
  { seed, runs }: { readonly seed: number | undefined; readonly runs: number },
): Shard {
  if (jobs !== undefined && (!Number.isSafeInteger(jobs) || jobs < 1)) {
    throw new UsageError('--jobs needs a whole number from 1, for example 4');
  }
  if (seed === undefined && (text !== undefined || merge !== undefined)) {
    throw new UsageError(
      'all parts need the same seed; add for example --seed 1 to each command, and to --merge',
    );
  }
  if (text === undefined) return UNSHARDED;
  const refuse = (message: string): UsageError => new UsageError(`--shard ${text}: ${message}`);
  const shard = parseShard(text);
  if (shard === undefined) throw refuse('say which part of how many, from 1/8 to 8/8');
  if (merge !== undefined)
    throw refuse('--merge combines finished parts; use either --shard or --merge');
  if (open) throw refuse('a part has no report.html; use --open with --merge');
  if (shard.of > runs) throw refuse(`there are more parts than runs; use at most ${runs}`);
  return shard;
}

/** @throws {UsageError} when one of the options is given for a single run. */
export function rejectShardOptions({ shard, merge, jobs }: ShardArguments, file: string): void {
  const [name] =
    Object.entries({ shard, merge, jobs }).find(([, value]) => value !== undefined) ?? [];
  if (name === undefined) return;
  throw new UsageError(
    `--${name} only works for sweeps and searches, and ${file} has no sweep section`,
  );
}
