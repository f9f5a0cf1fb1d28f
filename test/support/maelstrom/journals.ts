/** Shorthand for building Maelstrom message journals. */
import type { Body } from '../../../pkg/maelstrom/message.ts';
import type { MessageJournal, JournalEvent } from '../../../pkg/maelstrom/workbench/journal.ts';

/** Whether a message was received, was lost, or is still in flight. Times are in milliseconds. */
export type End =
  | { readonly received: number }
  | { readonly lost: number; readonly reason?: 'partition' | 'loss' | 'dead' }
  | 'under way';

export interface Sent {
  readonly from: string;
  readonly to: string;
  readonly ms: number;
  readonly body: Body;
  readonly end: End;
}

/** Builds a journal with its events in time order, numbering the messages in the order given. */
export function journalOf(messages: readonly Sent[]): MessageJournal {
  const events = messages.flatMap(({ from, to, ms, body, end }, id): JournalEvent[] => {
    const common = { id, message: { src: from, dest: to, body } };
    const sent: JournalEvent = { ...common, kind: 'send', time: ms * 1e6 };
    if (end === 'under way') return [sent];
    if ('received' in end) return [sent, { ...common, kind: 'recv', time: end.received * 1e6 }];
    return [
      sent,
      { ...common, kind: 'drop', time: end.lost * 1e6, reason: end.reason ?? 'partition' },
    ];
  });
  return events.toSorted((a, b) => a.time - b.time);
}

/** Builds a message that arrives 1 ms after it's sent, unless `end` says otherwise. */
export function message(ms: number, from: string, to: string, body: Body, end?: End): Sent {
  return { from, to, ms, body, end: end ?? { received: ms + 1 } };
}
