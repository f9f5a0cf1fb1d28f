/** The interfaces that connect a session to its node programs and its observers. */
import type { JournalEvent } from './journal.ts';
import type { RoutedMessage } from './network/routed-message.ts';
import type { ProtocolWarning } from './protocol-warnings.ts';

/** Controls the node programs, which are either child processes or objects running in virtual time. */
export interface NodePort {
  /** Starts a node, or restarts it after `kill`. */
  start(node: string): void;
  deliver(node: string, envelope: RoutedMessage): void;
  kill(node: string): void;
  pause(node: string): void;
  resume(node: string): void;
  /** Returns the number of messages that are queued to or from a node. */
  backlog?(node: string): number;
  /** Returns the partial line at the end of a node's output. Omit this method if the nodes don't write to a stream. */
  unfinished?(node: string): string;
}

/** How a run ended. */
export type SessionOutcome =
  | { readonly kind: 'completed' }
  /** A node failed, or the network was overloaded. `reason` has the details. */
  | { readonly kind: 'broken'; readonly node: string; readonly reason: string }
  | { readonly kind: 'interrupted'; readonly reason: string };

export type SessionPhase = 'starting' | 'running' | 'recovering' | 'finishing' | 'ended';

/** Receives the events of a running session. */
export interface SessionObserver {
  phase(phase: SessionPhase): void;
  /** Called for each nemesis action. */
  fault(f: string, value: string): void;
  oddity(node: string, kind: ProtocolWarning, example: string): void;
  message(event: JournalEvent): void;
}
