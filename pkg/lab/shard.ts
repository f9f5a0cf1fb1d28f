/** A shard is one of several parts of a sweep or a search. Each can run in its own process, on any machine. */
import * as z from 'zod';

export interface Shard {
  /** From 1. */
  readonly part: number;
  /** How many parts there are. */
  readonly of: number;
}

/** An undivided sweep or search is part 1 of 1. */
export const UNSHARDED: Shard = { part: 1, of: 1 };

/**
 * @param text Such as `3/8`.
 * @returns undefined when it is not a valid shard.
 */
export function parseShard(text: string): Shard | undefined {
  const [, part, of] = /^([1-9]\d{0,5})\/([1-9]\d{0,5})$/.exec(text) ?? [];
  const shard = { part: Number(part), of: Number(of) };
  return shard.part <= shard.of ? shard : undefined;
}

export function shardText({ part, of }: Shard): string {
  return `${part}/${of}`;
}

/** The field `shard` of an output file. An undivided sweep or search has none. */
export function shardField(shard: Shard): { readonly shard?: string } {
  return shard.of === 1 ? {} : { shard: shardText(shard) };
}

export const shardSchema = z
  .string()
  .default(shardText(UNSHARDED))
  .transform((text, context) => {
    const shard = parseShard(text);
    if (shard !== undefined) return shard;
    context.addIssue('no part');
    return z.NEVER;
  });
