/** The interfaces of a session: to the programs of its nodes, and to its observers. */
import type { JournalEvent } from './journal.ts';
import type { RoutedMessage } from './network/envelope.ts';
import type { Oddity } from './oddities.ts';

/** The programs of the nodes. */
export interface NodePort {
  /** Starts a node, also after `kill`. */
  start(node: string): void;
  deliver(node: string, envelope: RoutedMessage): void;
  kill(node: string): void;
  pause(node: string): void;
  resume(node: string): void;
  /** The output of a node after its last complete line. Absent for nodes without lines. */
  unfinished?(node: string): string;
}

/** How a run ended. */
export type SessionOutcome =
  | { readonly kind: 'completed' }
  /** A node failed, or the network was overloaded. The sentence contains the details. */
  | { readonly kind: 'broken'; readonly reason: string }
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
