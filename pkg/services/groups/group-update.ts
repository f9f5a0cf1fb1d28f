/** Types and parsers for the updates in the group update log (`update-log.ts`), and for summaries of those updates. */
import { anything, object, type TypeOf, asArray, asOneOf, asString } from '../../wire/schema.ts';
import { updateStampFields } from '../message.ts';
import { encode } from '../../wire/codec.ts';

/** The maximum number of removals that the log keeps. The oldest are dropped first. */
export const REMOVALS_MAX = 4096;

/** The maximum size of a batch of updates, unless a single update is larger. */
const BATCH_BYTES = 65_536;

const updateSchema = object({
  ...updateStampFields,
  service: (value: unknown, path: string): string => asOneOf(value, path, ['routes', 'groups']),
  method: asString,
  /** The serialized arguments. */
  args: anything,
});
export type GroupUpdate = TypeOf<typeof updateSchema>;

/** Identifies what an update changes and when, without the method or arguments. */
const summarySchema = object({ ...updateStampFields, service: asString });
export type UpdateSummary = TypeOf<typeof summarySchema>;

/** Returns a key for the thing that an update changes. A newer update replaces an older one with the same subject. */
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

/** Splits updates into batches that each fit in one message, oldest first. */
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

/** Whether these updates fit in a single batch. */
export function isSmall(updates: readonly GroupUpdate[]): boolean {
  let room = BATCH_BYTES;
  return updates.every((update) => (room -= bytesOf(update)) >= 0);
}

function bytesOf(update: GroupUpdate): number {
  const { start, end } = encode(update);
  return end - start;
}
