/** The journal: the send, receive and drop events of a run's messages, for the network statistics and the diagrams. */
import type { AnyMessage } from '../message.ts';

export type DropReason = 'partition' | 'loss' | 'dead';

/** `drop` records why a message was never received, so that a diagram can show it. */
export type JournalEvent = {
  /** The number of the message in the run, the same for all of its events. */
  readonly id: number;
  /** Nanoseconds since the start of the run. */
  readonly time: number;
  readonly message: AnyMessage;
} & ({ readonly kind: 'send' | 'recv' } | { readonly kind: 'drop'; readonly reason: DropReason });

export type MessageJournal = readonly JournalEvent[];
