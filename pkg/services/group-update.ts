/** The entries of the log of group updates (`update-log.ts`), their summaries, and the parsers of both. */
import { anything, object, type TypeOf, asArray, asOneOf, asString } from '../wire/schema.ts';
import { updateStampFields } from './message.ts';
import { encode } from '../wire/codec.ts';

/** How many updates that remove something a log keeps. Beyond that, the oldest are dropped. */
export const REMOVALS_MAX = 4096;

/** The most bytes of updates in one message, unless a single one is larger. */
const BATCH_BYTES = 65_536;

const updateSchema = object({
  ...updateStampFields,
  service: (value: unknown, path: string): string => asOneOf(value, path, ['routes', 'groups']),
  method: asString,
  /** Serialized. */
  args: anything,
});
export type GroupUpdate = TypeOf<typeof updateSchema>;

/** An update without its content: its subject and its timestamp. */
const summarySchema = object({ ...updateStampFields, service: asString });
export type UpdateSummary = TypeOf<typeof summarySchema>;

/** What an update is about. A newer update replaces an older one with the same subject. */
export function subjectOf({ gid, service, name, sid }: UpdateSummary): string {
  return JSON.stringify([gid, service, name, sid]);
}

export function summarizeUpdate({ gid, by, at, name, sid, service }: GroupUpdate): UpdateSummary {
  return { gid, by, at, name, sid, service };
}

export function asSummaries(value: unknown): readonly UpdateSummary[] {
  return asArray(value, 'notes', Infinity).map((summary) => summarySchema(summary, 'note'));
}

export function asUpdates(value: unknown): readonly GroupUpdate[] {
  return asArray(value, 'notes', Infinity).map((update) => updateSchema(update, 'note'));
}

export function isRemoval({ method }: GroupUpdate): boolean {
  return method === 'rem' || method === 'del';
}

/** Divides updates among messages, oldest first. */
export function inBatches(updates: readonly GroupUpdate[]): readonly (readonly GroupUpdate[])[] {
  const batches: GroupUpdate[][] = [];
  let room = 0;
  for (const update of updates.toSorted((a, b) => a.at - b.at)) {
    const bytes = bytesOf(update);
    if (bytes > room) {
      batches.push([]);
      room = BATCH_BYTES;
    }
    batches.at(-1)?.push(update);
    room -= bytes;
  }
  return batches;
}

/** Whether these updates fit into one small message. */
export function isSmall(updates: readonly GroupUpdate[]): boolean {
  let room = BATCH_BYTES;
  return updates.every((update) => (room -= bytesOf(update)) >= 0);
}

function bytesOf(update: GroupUpdate): number {
  const { start, end } = encode(update);
  return end - start;
}
