/** Tracks a TCP node's peers. Dials them on demand, and notifies the services when a peer is lost or replaced. */
import { LabError, errorText } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Host } from '../host/host.ts';
import type { Mesh } from '../net/mesh.ts';
import type { MeshEvents } from '../net/mesh-options.ts';
import { readServiceMessage, type ServiceMessage } from '../services/message.ts';
import type { PeerIds } from '../services/peer-ids.ts';
import type { NodeInfo } from '../services/node-info.ts';
import type { NodeServices } from '../services/node-services.ts';
import {
  PEER_CLOSED,
  PEER_LOST,
  PEER_REPLACING,
  PEER_RESUMED,
  PEER_STALLED,
  MESSAGE_TOO_BIG,
} from '../services/commands.ts';
import { ServiceTransport } from './service-transport.ts';
import { OutageTracker } from './outages.ts';

/** What the peer table needs from its node. */
interface PeerTableOptions {
  readonly ids: PeerIds;
  /** See `TcpNodeOptions.supervised`. */
  readonly supervised: boolean;
  readonly queueBytesMax: number;
  /** Returns undefined until the node is listening. */
  readonly mesh: () => Mesh | undefined;
  readonly isClosing: () => boolean;
  /** Whether any call to the peer is waiting for a response. */
  readonly isAwaited: (peer: NodeId) => boolean;
  /** Sends a command to the services. */
  readonly notify: Host<ServiceMessage>['notify'];
  /** Notifies the services that two IDs refer to the same node. */
  readonly merge: NodeServices['mergePeers'];
}

export class PeerTable {
  readonly transport = new ServiceTransport({
    refused: (to, body, error) => this.#messageTooBig(to, body, error),
    stalled: (peer) =>
      this.#options.notify(PEER_STALLED, { peer, roomBytes: this.#options.queueBytesMax }),
    resumed: (peer) => this.#options.notify(PEER_RESUMED, { peer }),
  });
  /** See `TcpNode.manageLinksTo`. */
  readonly managed = new Set<NodeId>();
  readonly #options: PeerTableOptions;
  /** The address that the mesh dials for each known node. */
  readonly #dialled = new Map<NodeId, NodeInfo>();
  readonly #observers: MeshEvents[] = [];
  readonly #outages = new OutageTracker((peer) => this.#options.isAwaited(peer));

  constructor(options: PeerTableOptions) {
    this.#options = options;
  }

  /** @throws {LabError} `ERR_NOT_STARTED` before `listen`. */
  get mesh(): Mesh {
    const mesh = this.#options.mesh();
    if (mesh !== undefined) return mesh;
    throw new LabError('ERR_NOT_STARTED', "This node hasn't started yet");
  }

  observe(events: MeshEvents): void {
    this.#observers.push(events);
  }

  /** Adds a node to the mesh and dials it, unless it's already known. */
  connect(node: NodeInfo): NodeId {
    if (this.#options.isClosing()) throw new LabError('ERR_STOPPED', 'This node has stopped');
    const id = this.#options.ids.of(node);
    if (this.#dialled.has(id) || this.managed.has(id)) return id;
    this.mesh.locate(id, node);
    if (this.mesh.isConnected(id)) return id;
    this.#dialled.set(id, node);
    this.mesh.addPeer({ id, dial: true, ip: node.ip, port: node.port });
    return id;
  }

  /** Forgets a crashed peer and fails the pending calls to it. */
  forget(id: NodeId, reason: string): void {
    this.#dialled.delete(id);
    this.#outages.end(id);
    this.transport.forget(id);
    this.#options.notify(PEER_LOST, { peer: id, why: reason });
  }

  /** Returns the event handlers to pass to the mesh. */
  events(): MeshEvents {
    const observers = this.#observers;
    return {
      peerUp: (id) => {
        this.#outages.end(id);
        this.transport.peerUp(id);
        for (const { peerUp } of observers) peerUp?.(id);
      },
      peerDown: (id, error) => {
        this.#outages.connectionLost(id);
        this.#queueCalls(id);
        this.#options.notify(PEER_CLOSED, { peer: id });
        for (const { peerDown } of observers) peerDown?.(id, error);
      },
      peerFailed: (id, error) => {
        this.#peerUnreachable(id, error.message);
        for (const { peerFailed } of observers) peerFailed?.(id, error);
      },
      otherRelease: (refusal) => {
        for (const { otherRelease } of observers) otherRelease?.(refusal);
      },
      ...(this.#options.supervised
        ? {}
        : { otherAnswered: (...args) => this.#otherAnswered(...args) }),
      peerStalled: (peer, roomBytes) => this.#options.notify(PEER_STALLED, { peer, roomBytes }),
      peerResumed: (peer) => this.#options.notify(PEER_RESUMED, { peer }),
      peerReplacing: (id) => {
        this.#queueCalls(id);
        this.#options.notify(PEER_REPLACING, { peer: id });
      },
      peerReplaced: (id, isSameProcess) => this.#peerReplaced(id, isSameProcess),
      dialFailed: (id, error) => {
        // This event is deferred, so the peer may have connected to us since the attempt.
        const isGone = !this.mesh.isConnected(id) && this.#outages.isGoneAfter(id, error);
        if (isGone) this.#peerUnreachable(id, errorText(error));
        for (const { dialFailed } of observers) dialFailed?.(id, error);
      },
    };
  }

  /**
   * Holds calls to a disconnected peer, so that they can go to a new process if one replaces the peer. Supervised
   * nodes don't need this, because they reconnect to the same process.
   */
  #queueCalls(id: NodeId): void {
    if (!this.#options.supervised) this.transport.peerDown(id);
  }

  /** Fails the calls to a peer's old process, but keeps the calls that are queued for its replacement. */
  #peerReplaced(id: NodeId, isSameProcess: boolean): void {
    this.#dialled.delete(id);
    const queued = this.transport.queuedFor(id);
    const spared = queued.flatMap((call) => (call.kind === 'call' ? [call.id] : []));
    const why = isSameProcess
      ? 'the node reset its link, either because a message exceeded its limits.frameBytesMax or because it had lost contact with this node'
      : 'the node was restarted';
    this.#options.notify(PEER_LOST, { peer: id, why, spared });
  }

  /**
   * Handles a peer that responded with a different ID, because we dialed it at an alternate address. We switch to the
   * peer's real ID, because we may already have a connection under that ID.
   */
  #otherAnswered(called: NodeId, answered: NodeId, unsent: readonly unknown[]): void {
    const address = this.#dialled.get(called);
    this.#options.ids.addAlias(called, answered);
    if (address !== undefined && answered !== this.mesh.id) this.connect(address);
    const messages = unsent.map(readServiceMessage);
    this.#options.merge(called, answered, messages);
    this.#peerUnreachable(called, 'a different node is now using its address');
  }

  /** Fails an oversized call or response. Gossip and membership messages are just dropped, because they get resent. */
  #messageTooBig(peer: NodeId, message: ServiceMessage, { code, message: why }: LabError): void {
    if (message.kind !== 'call' && message.kind !== 'answer') return;
    const { kind, id } = message;
    // Defer the report, because the step that sent the message is still running.
    queueMicrotask(() => this.#options.notify(MESSAGE_TOO_BIG, { peer, kind, id, code, why }));
  }

  /** Fails the pending calls to an unreachable peer. The next call tries to reconnect. */
  #peerUnreachable(id: NodeId, reason: string): void {
    if (this.#options.supervised) return;
    this.#options.mesh()?.removePeer(id);
    // Add the peer again without dialing it, so that it can connect to us if it comes back.
    this.#options.mesh()?.addPeer({ id, dial: false });
    // Fail the calls last, because a caller can retry immediately, and the retry must find the old link already gone.
    this.forget(id, reason);
  }
}
