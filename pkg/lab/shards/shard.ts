/** A shard is one part of a sweep or search. Each shard can run in its own process, on any machine. */
import * as z from 'zod';

export interface Shard {
  /** The part number, starting at 1. */
  readonly part: number;
  /** The total number of parts. */
  readonly of: number;
}

/** An unsharded sweep or search is part 1 of 1. */
export const UNSHARDED: Shard = { part: 1, of: 1 };

/** Parses a shard such as `3/8`. Returns undefined if it isn't valid. */
export function parseShard(text: string): Shard | undefined {
  const [, part, of] = /^([1-9]\d{0,5})\/([1-9]\d{0,5})$/.exec(text) ?? [];
  const shard = { part: Number(part), of: Number(of) };
  return shard.part <= shard.of ? shard : undefined;
}

export function shardText({ part, of }: Shard): string {
  return `${part}/${of}`;
}

/** Returns the `shard` field for an output file. It's omitted for an unsharded sweep or search. */
export function shardField(shard: Shard): { readonly shard?: string } {
  return shard.of === 1 ? {} : { shard: shardText(shard) };
}

export const shardSchema = z
  .string()
  .default(shardText(UNSHARDED))
  .transform((text, context) => {
    const shard = parseShard(text);
    if (shard !== undefined) return shard;
    context.addIssue('must be a shard, such as 3/8');
    // oxlint-disable-next-line typescript/no-unsafe-never
    return z.NEVER;
  });
