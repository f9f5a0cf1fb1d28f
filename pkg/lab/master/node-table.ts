/** What the master knows about each node: the state of its current process, and how much of its trace has arrived. */
import type { NodeId } from '../../core/ids.ts';
import { StateMachine, type Transitions } from '../../core/state-machine.ts';
import type { NodeAddress } from '../control/messages.ts';

type NodeState =
  /** It is booting, or has yet to be started by hand. */
  | 'starting'
  /** Its address is known. */
  | 'joined'
  /** It has the setup, and waits for `go`. */
  | 'ready'
  | 'running'
  /** It has carried out its planned crash. The process stays until its last messages are delivered. */
  | 'crashed'
  /** It was told that the experiment is over, and owes its message counts. */
  | 'draining'
  | 'drained'
  | 'dead';

type NodeEvent = 'join' | 'ready' | 'go' | 'crash' | 'drain' | 'report' | 'die' | 'restart';

const TRANSITIONS: Transitions<NodeState, NodeEvent> = {
  starting: { join: 'joined', die: 'dead' },
  // Before the run, a node that was started by hand may be started again.
  joined: { join: 'joined', ready: 'ready', die: 'dead' },
  ready: { go: 'running', die: 'dead' },
  running: { crash: 'crashed', drain: 'draining', die: 'dead' },
  crashed: { die: 'dead' },
  draining: { crash: 'crashed', report: 'drained', die: 'dead' },
  drained: { die: 'dead' },
  dead: { restart: 'starting' },
};

/** One process of a node. A restart replaces it, so reports about an older process change nothing. */
export interface Incarnation {
  readonly isRestart: boolean;
  address?: NodeAddress;
  /** The schedule's latest order to kill it. */
  kill?: { readonly willRestart: boolean };
  /** The launcher has seen it end. That may come before or after it is declared dead. */
  hasExited?: true;
  /** Once it has drained: the nodes from which it got no `fin`. */
  missing?: readonly NodeId[];
}

export class NodeEntry extends StateMachine<NodeState, NodeEvent> {
  readonly id: NodeId;
  /** How many of its records have arrived, and how many of those are also in its stable storage. */
  records = 0;
  memorable = 0;
  #process: Incarnation = { isRestart: false };

  constructor(id: NodeId) {
    super(TRANSITIONS, 'starting');
    this.id = id;
  }

  get process(): Incarnation {
    return this.#process;
  }

  override fire(event: NodeEvent): boolean {
    const isAccepted = super.fire(event);
    if (isAccepted && event === 'restart') this.#process = { isRestart: true };
    return isAccepted;
  }
}

export class NodeTable {
  readonly #entries: ReadonlyMap<NodeId, NodeEntry>;

  constructor(ids: readonly NodeId[]) {
    this.#entries = new Map(ids.map((id) => [id, new NodeEntry(id)]));
  }

  /** The entry of a node of the experiment; undefined for unknown ids. */
  get(id: NodeId): NodeEntry | undefined {
    return this.#entries.get(id);
  }

  /** The nodes in these states, in plan order. */
  in(...states: readonly NodeState[]): NodeEntry[] {
    return [...this.#entries.values()].filter((entry) => entry.is(...states));
  }

  idsIn(...states: readonly NodeState[]): NodeId[] {
    return this.in(...states).map(({ id }) => id);
  }

  /** The nodes that have a process to which messages can be sent. */
  get reachable(): NodeId[] {
    return this.idsIn('joined', 'ready', 'running', 'crashed', 'draining', 'drained');
  }

  /** The addresses of the nodes that take part in the experiment, or are about to. */
  liveAddresses(): NodeAddress[] {
    return this.in('joined', 'ready', 'running').flatMap(({ process }) => process.address ?? []);
  }
}
