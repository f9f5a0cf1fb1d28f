/** The journal: the send, receive and drop events of a run's messages, for the network statistics and the diagrams. */
import type { AnyMessage } from '../message.ts';

export type DropReason = 'partition' | 'loss' | 'dead';

/** `drop` records why a message was never received, so that a diagram can show it. */
export type JournalEvent =
  | {
      readonly kind: 'send' | 'recv';
      /** The number of the message in the run, the same for its send and receive events. */
      readonly id: number;
      /** Nanoseconds since the start of the run. */
      readonly time: number;
      readonly message: AnyMessage;
    }
  | {
      readonly kind: 'drop';
      readonly id: number;
      readonly time: number;
      readonly message: AnyMessage;
      readonly reason: DropReason;
    };

export type MessageJournal = readonly JournalEvent[];
