/** The entries of the log of group updates (`update-log.ts`), their summaries, and the parsers of both. */
import { anything, object, type TypeOf, asArray, asOneOf, asString } from '../wire/schema.ts';
import { updateStampFields } from './message.ts';

/** How many updates a log keeps, and so the most in one message. Beyond that, the oldest are dropped. */
export const UPDATE_LOG_MAX = 4096;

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
  return asArray(value, 'notes', UPDATE_LOG_MAX).map((summary) => summarySchema(summary, 'note'));
}

export function asUpdate(value: unknown): GroupUpdate {
  return updateSchema(value, 'note');
}
