/** The journal records a run's send, receive, and drop events for use in network statistics and diagrams. */
import type { AnyMessage } from '../message.ts';

export type DropReason = 'partition' | 'loss' | 'dead';

/** A `drop` event records why a message was never received, so that diagrams can show the reason. */
export type JournalEvent = {
  /** The message's sequence number in the run. All events for a message have the same ID. */
  readonly id: number;
  /** Nanoseconds since the start of the run. */
  readonly time: number;
  readonly message: AnyMessage;
} & ({ readonly kind: 'send' | 'recv' } | { readonly kind: 'drop'; readonly reason: DropReason });

export type MessageJournal = readonly JournalEvent[];
