/** The options that split sweeps and searches across machines (`--shard`, `--merge`) and cores (`--jobs`). */
import type { Argv } from 'yargs';
import { UNSHARDED, parseShard, type Shard } from '../../lab/shards/shard.ts';
import { UsageError } from '../shell/command.ts';
import { numberOption, stringOption } from './option-types.ts';

export interface ShardArguments {
  readonly shard: string | undefined;
  readonly merge: readonly string[] | undefined;
  readonly jobs: number | undefined;
}

export function withShardOptions<T>(argv: Argv<T>) {
  return argv.options({
    shard: stringOption('Run one shard of a sweep or search (3/8 is the third of eight)'),
    merge: {
      ...stringOption('Merge the results from all shard folders, as in --merge part-*'),
      array: true,
    },
    jobs: numberOption('Use this many CPU cores for a sweep or search (default: all)'),
  });
}

/** Validates the options and returns the selected shard. `runs` is the total number of runs across all shards. */
export function shardFrom(
  { shard: text, merge, jobs, open }: ShardArguments & { readonly open: boolean },
  { seed, runs }: { readonly seed: number | undefined; readonly runs: number },
): Shard {
  if (jobs !== undefined && (!Number.isSafeInteger(jobs) || jobs < 1)) {
    throw new UsageError(`--jobs must be an integer of at least 1, but got ${jobs}.`);
  }
  if (seed === undefined && (text !== undefined || merge !== undefined)) {
    throw new UsageError(
      'All shards must use the same seed. Add one, such as --seed 1, to every --shard and --merge command.',
    );
  }
  if (text === undefined) return UNSHARDED;
  const refuse = (message: string): UsageError => new UsageError(`--shard ${text}: ${message}`);
  const shard = parseShard(text);
  if (shard === undefined) throw refuse('Use the form INDEX/COUNT, such as 1/8 through 8/8.');
  if (merge !== undefined) throw refuse("You can't use --shard and --merge in the same command.");
  if (open) throw refuse('A shard has no report to open. Use --open with --merge instead.');
  if (shard.of > runs)
    throw refuse(`There are more shards than runs. Lower the shard count to ${runs} or less.`);
  return shard;
}

/** @throws {UsageError} if any of these options is used for a single run. */
export function rejectShardOptions({ shard, merge, jobs }: ShardArguments, file: string): void {
  const [name] =
    Object.entries({ shard, merge, jobs }).find(([, value]) => value !== undefined) ?? [];
  if (name === undefined) return;
  throw new UsageError(
    `--${name} only applies to sweeps and searches, but ${file} has no sweep section.`,
  );
}
