/** The master's view of each node: the state of its current process, and how much of its trace has arrived. */
import type { Json } from '../../core/json.ts';
import type { NodeId } from '../../core/ids.ts';
import { StateMachine, type Transitions } from '../../core/state-machine.ts';
import type { NodeAddress } from '../control/messages.ts';

type NodeState =
  /** The node is booting, or is waiting to be started manually. */
  | 'starting'
  /** The node's address is known. */
  | 'joined'
  /** The node has received the experiment and is waiting for the `go` message. */
  | 'ready'
  | 'running'
  /** The node has carried out its planned crash. Its process keeps running until its last messages are delivered. */
  | 'crashed'
  /** The node was told that the experiment ended, but hasn't reported its message counts yet. */
  | 'draining'
  | 'drained'
  | 'dead';

type NodeEvent =
  | 'join'
  | 'leave'
  | 'ready'
  | 'go'
  | 'crash'
  | 'drain'
  | 'report'
  | 'die'
  | 'restart';

const TRANSITIONS: Transitions<NodeState, NodeEvent> = {
  starting: { join: 'joined', die: 'dead' },
  // Until all nodes have joined, a manually started node can leave and join again, possibly from another address.
  joined: { join: 'joined', leave: 'starting', ready: 'ready', die: 'dead' },
  ready: { go: 'running', die: 'dead' },
  running: { crash: 'crashed', drain: 'draining', die: 'dead' },
  crashed: { die: 'dead' },
  draining: { crash: 'crashed', report: 'drained', die: 'dead' },
  drained: { die: 'dead' },
  dead: { restart: 'starting' },
};

/** One of a node's processes. A restart creates a new object, so late reports about an old process have no effect. */
export interface Incarnation {
  readonly isRestart: boolean;
  address?: NodeAddress;
  /** The schedule's most recent request to kill this process. */
  kill?: { readonly willRestart: boolean };
  /** Set once the process has stopped mid-step for a scheduled kill. It then exits by itself. */
  isDying?: true;
  /** The entries in the latest `kills` message to this process, joined with commas. */
  dueKills?: string;
  /** Whether the process has confirmed its current pause. */
  isStopped?: boolean;
  /** Set when the launcher sees the process exit, which can be before or after the node is declared dead. */
  hasExited?: true;
  /** The peers that never sent this process their final `fin` message. Set once the process has drained. */
  missing?: readonly NodeId[];
}

export class NodeEntry extends StateMachine<NodeState, NodeEvent> {
  readonly id: NodeId;
  /** The number of records received from the node. `persisted` counts those that are also in its stable storage. */
  records = 0;
  persisted = 0;
  /** Includes restarts that were overtaken by another crash, because the simulator carries those out too. */
  restarts = 0;
  /** The node's view before its first step, which is all that checks have if it's killed before it records anything. */
  initial: Json | undefined;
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

  /** Returns undefined for an ID that isn't part of the experiment. */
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

  /** The nodes whose processes can receive messages. */
  get reachable(): NodeId[] {
    return this.idsIn('joined', 'ready', 'running', 'crashed', 'draining', 'drained');
  }

  /** The addresses of the nodes that are taking part in the experiment or are about to. */
  liveAddresses(): NodeAddress[] {
    return this.in('joined', 'ready', 'running').flatMap(({ process }) => process.address ?? []);
  }
}
