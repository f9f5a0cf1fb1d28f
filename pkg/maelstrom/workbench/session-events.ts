/** The interfaces of a session: to the programs of its nodes, and to its observers. */
import type { JournalEvent } from './journal.ts';
import type { RoutedMessage } from './network/routed-message.ts';
import type { Oddity } from './oddities.ts';

/** Controls the programs of the nodes, which are child processes or objects in virtual time. */
export interface NodePort {
  /** Starts a node, also after `kill`. */
  start(node: string): void;
  deliver(node: string, envelope: RoutedMessage): void;
  kill(node: string): void;
  pause(node: string): void;
  resume(node: string): void;
  /** The number of messages that are queued at a node, to be read or to be sent. */
  backlog?(node: string): number;
  /** The output of a node after its last complete line. Absent if nodes do not write to a stream. */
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
  /** An action of the nemesis. */
  fault(f: string, value: string): void;
  oddity(node: string, kind: Oddity, example: string): void;
  message(event: JournalEvent): void;
}
