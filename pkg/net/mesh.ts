/**
 * Manages all of a process's connections, using one listener and one link per peer.
 *
 * A link is identified by the peer's authenticated ID, regardless of which side dialed. If a connection breaks, it's
 * redialed and the link resumes. A link fails permanently if the peer violates the protocol, stalls, or rejects this
 * process. Neither kind of failure terminates the process.
 */
import type { Server } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { LabError, errorCode, errorText } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Transport } from '../host/transport.ts';
import { Sessions, RepeatedRefusal } from './sessions.ts';
import { type MessageFormat, Channel, type ChannelCounts } from './channel.ts';
import type { Connection } from './connection.ts';
import { PeerDialer, isPreferredDialer } from './dialer.ts';
import { FRAME } from './frames.ts';
import {
  WrongPeerError,
  type AuthenticatedPeer,
  type ProcessIdentity,
  type LinkPosition,
  DialerHandshake,
  VersionRefusal,
} from './handshake.ts';
import type { Link } from './link.ts';
import { Listener, openServer } from './listener.ts';
import type { MeshLog, MeshEvents, MeshOptions, PeerOptions } from './mesh-options.ts';
import { assertSecurityMode, type Address, type Sockets } from './sockets.ts';
import { LinkTable } from './link-table.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { RebootWatch } from './reboot-watch.ts';
import { createSockets } from './create-sockets.ts';

/** The parts of a mesh that exist only after it starts listening. */
interface MeshParts {
  readonly self: ProcessIdentity;
  readonly sockets: Sockets;
  readonly server: Server;
  readonly address: Address;
}

/**
 * Errors that are expected in normal operation, so we log them at `debug` level. They occur when both sides dial at
 * once, when a process exits or cancels an attempt, or when a peer disconnects without sending anything. If a dialer
 * reaches the wrong process, the dialer reports that error itself.
 */
const HARMLESS_ERRORS: readonly string[] = [
  'ERR_WRONG_PEER',
  'ERR_WRONG_DIALER',
  'ERR_STALE',
  'ERR_NO_HANDSHAKE',
  'ECONNRESET',
  'EPIPE',
];

/** Rejections that a replacement process retries, because the peer may still be connected to the old process. */
const SUCCESSOR_REFUSALS: readonly string[] = ['ERR_DUPLICATE_ID'];

export class Mesh {
  readonly address: Address;
  readonly #self: ProcessIdentity;
  readonly #sockets: Sockets;
  readonly #transientRefusals: readonly string[];
  readonly #log: MeshLog;
  readonly #events: MeshEvents;
  readonly #listener: Listener;
  readonly #table: LinkTable;
  readonly #sessions: Sessions;
  readonly #dialers = new Map<NodeId, PeerDialer>();
  readonly #connections = new OpenConnections();
  readonly #reboots: RebootWatch | undefined;
  #closing = false;

  private constructor(options: MeshOptions, { self, sockets, server, address }: MeshParts) {
    this.address = address;
    this.#self = self;
    this.#sockets = sockets;
    this.#transientRefusals = options.successors === 'accept' ? SUCCESSOR_REFUSALS : [];
    this.#log = options.log ?? (() => {});
    this.#events = options.events ?? {};
    this.#table = new LinkTable(
      { ...DEFAULT_LIMITS, ...options.limits },
      {
        failed: (link, error) => this.#linkFailed(link, error),
        stallChanged: ({ peer, limits, queuedBytes }, isStalled) => {
          if (isStalled) this.#events.peerStalled?.(peer, limits.queueBytesMax - queuedBytes);
          else this.#events.peerResumed?.(peer);
        },
      },
    );
    this.#sessions = new Sessions(this.#table, options, (peer, isSameProcess) => {
      this.#log('info', 'peer-replaced', { peer });
      this.#events.peerReplacing?.(peer);
      this.#table.defer(() => this.#events.peerReplaced?.(peer, isSameProcess));
    });
    if (options.successors === 'accept')
      this.#reboots = new RebootWatch(
        this.#table,
        sockets,
        (peer) => new DialerHandshake(self, peer, this.#sessions.sessionWith(peer)),
      );
    this.#listener = new Listener(server, {
      self,
      sockets,
      limits: this.#table.limits,
      positionOf: (peer, session) => {
        this.#demandAdmissible(peer);
        return this.#sessions.positionOf(peer, session);
      },
      isOwnSession: (session) => this.#sessions.isOwnSession(session),
      admit: (connection, peer, announced) => this.#admit(connection, peer, announced),
      rejected: (remote, error) => {
        const isHarmless =
          error instanceof RepeatedRefusal || HARMLESS_ERRORS.includes(errorCode(error));
        this.#log(isHarmless ? 'debug' : 'warn', 'turned-away', { remote, ...errorFields(error) });
        if (error instanceof VersionRefusal) this.#events.otherRelease?.(error);
      },
    });
  }

  /**
   * Creates a mesh and starts listening.
   * @throws {LabError} `ERR_PORT_TAKEN`, `ERR_LISTEN`, `ERR_INSECURE`.
   */
  static async listen(options: MeshOptions): Promise<Mesh> {
    const { id, ip, run, security } = options;
    const mode = security?.mode ?? 'auth';
    assertSecurityMode(mode, ip);
    const secret = mode === 'off' ? '' : options.secret;
    const sockets = await createSockets(mode, secret);
    const { server, address } = await openServer(options);
    try {
      const self = {
        id: typeof id === 'string' ? id : id(address),
        mode,
        run,
        secret,
        port: address.port,
      };
      return new Mesh(options, { self, sockets, server, address });
    } catch (error) {
      server.close();
      throw error;
    }
  }

  get id(): NodeId {
    return this.#self.id;
  }

  /** Returns the local IP address of the connection to a peer, or undefined if the peer has never connected. */
  localIpTo(id: NodeId): string | undefined {
    return this.#table.links.get(id)?.localIp;
  }

  isConnected(id: NodeId): boolean {
    return this.#table.links.get(id)?.connected ?? false;
  }

  /** Records where a peer listens, which may not be the address that it connected from. */
  locate(id: NodeId, address: Address): void {
    const link = this.#table.links.get(id);
    if (link !== undefined) link.address = address;
  }

  /** Adds a peer, and dials it if `dial` is set. Messages to the peer are queued until they can be sent. */
  addPeer(peer: PeerOptions): void {
    this.#sessions.readmit(peer.id);
    const link = this.#sessions.ensureLink(peer.id);
    if (!peer.dial || this.#dialers.has(peer.id) || link.error !== undefined) return;
    const { id: to, ip, port } = peer;
    this.locate(to, peer);
    const dialer = new PeerDialer({
      self: this.#self,
      session: this.#sessions.sessionWith(to),
      to,
      address: { ip, port },
      sockets: this.#sockets,
      limits: this.#table.limits,
      transientRefusals: peer.succeeding === true ? SUCCESSOR_REFUSALS : this.#transientRefusals,
      receivedFrom: (id, session) => this.#sessions.positionOf(id, session).received,
      connected: (connection, remotePeer) => {
        this.#attach(connection, this.#sessions.linkToResume(remotePeer), remotePeer);
        this.locate(to, peer);
      },
      attemptFailed: (error) => this.#table.defer(() => this.#events.dialFailed?.(to, error)),
      retrying: (error, afterMs) => {
        this.#log('debug', 'redial', { peer: to, afterMs, ...errorFields(error) });
      },
      failed: (error) => this.#dialerGaveUp(to, error),
    });
    this.#dialers.set(to, dialer);
    if (!link.connected) dialer.dial();
  }

  /**
   * Removes a crashed peer and drops all queued and future messages to it. We don't dial the peer or accept its
   * connections until it's added again. At that point a new link starts, and the peer sees us as a new process.
   * @param expectSuccessor Whether another process will replace the peer. If the replacement connects too early, it
   *   gets a transient rejection.
   */
  removePeer(id: NodeId, expectSuccessor = false): void {
    this.#dialers.get(id)?.stop();
    this.#dialers.delete(id);
    this.#sessions.remove(id, expectSuccessor);
  }

  /**
   * Creates the transport for one host. Both ends of a channel must use the same number, from 0 to 7.
   * @param parse Converts a decoded body to a message. If it throws, the link to the sender fails permanently.
   */
  transport<M>(
    channel: number,
    parse: (body: unknown) => M,
    options: Omit<MessageFormat<M>, 'parse'> = { write: (message) => message },
  ): Transport<M> {
    const transport = new Channel(channel, { parse, ...options }, this.#table);
    this.#table.addChannel(channel, transport);
    return transport;
  }

  /** Returns a channel's traffic so far, or undefined if the channel has no transport. */
  counts(channel: number): Readonly<ChannelCounts> | undefined {
    return this.#table.channels[channel]?.counts;
  }

  /** Changes the `successors` option, which controls whether a new process may connect with a known peer's ID. */
  acceptSuccessors(on: boolean): void {
    this.#sessions.successors = on ? 'accept' : 'refuse';
  }

  /** Turns congestion detection off for a peer that's expected to stall. Its queue can grow to `queueBytesMax`. */
  expectStall(id: NodeId, isExpected: boolean): void {
    this.#table.links.get(id)?.expectStall(isExpected);
  }

  /** Gives a peer priority, so that each event loop turn writes data to that peer before any other. */
  writeFirstTo(id: NodeId): void {
    this.#table.priorityPeer = id;
  }

  /**
   * Waits until all sent messages are delivered. Ignores peers that have failed, were removed, or never connected.
   * @param connectedOnly Whether to also ignore peers that are disconnected or that disconnect during the wait.
   * @returns false on timeout, or if the mesh closes first.
   */
  flushed(timeoutMs: number, connectedOnly = false): Promise<boolean> {
    return this.#table.flushed(timeoutMs, connectedOnly);
  }

  /** Frees the port immediately. Existing connections stay open. */
  stopListening(): void {
    void this.#listener.close();
  }

  /**
   * Writes as much pending data as the sockets accept, then closes every connection and releases all handles. Waits for
   * at most `closeMs`. To make sure that messages are delivered, call `flushed` first.
   */
  async close(): Promise<void> {
    this.#closing = true;
    this.#reboots?.stop();
    for (const dialer of this.#dialers.values()) dialer.stop();
    this.#table.flush();
    const { closeMs } = this.#table.limits;
    await Promise.all([this.#listener.close(), this.#connections.end(closeMs)]);
    this.#table.close();
  }

  #demandAdmissible(id: NodeId): void {
    if (this.#closing)
      throw new LabError('ERR_CLOSING', `${id} connected while this process was shutting down`);
    this.#sessions.demandAdmissible(id);
  }

  /** Handles an incoming connection from an authenticated peer. */
  #admit(connection: Connection, peer: AuthenticatedPeer, announced: LinkPosition): void {
    const { id, session, port } = peer;
    this.#demandAdmissible(id);
    const link = this.#sessions.linkToResume(peer);
    const dialer = this.#dialers.get(id);
    if (dialer?.isDialing === true && isPreferredDialer(this.#self.id, id)) {
      throw new LabError('ERR_WRONG_DIALER', `${id} connected while this process was dialing it`);
    }
    const position = this.#sessions.positionOf(id, session);
    if (!isDeepStrictEqual(announced, position)) {
      // Frames arrived on the old connection during the handshake, so the counts that we announced are out of date.
      // Close that connection, which the peer has abandoned, so that the counts can't change during the next attempt.
      link.disconnect();
      const counts = `frames received: ${announced.received}, acknowledged: ${announced.acked}`;
      throw new LabError('ERR_STALE', `The counts sent to ${id} are out of date (${counts})`);
    }
    dialer?.yieldToPeer();
    const ip = connection.remoteIp;
    if (ip !== undefined && port !== undefined) link.address ??= { ip, port };
    this.#attach(connection, link, peer);
  }

  #attach(connection: Connection, link: Link, { id, session, received }: AuthenticatedPeer): void {
    const wasUp = link.connected;
    connection.establish(link.limits.frameBytesMax, {
      frame: (type, buffer, start, end) => {
        if (type !== FRAME.refuse) link.receive(type, buffer, start, end);
        else this.#dialers.get(id)?.handleRefusal(connection, buffer.subarray(start, end));
      },
      broken: (error) => link.fail(error.code, error.message, error),
      closed: (error) => this.#connectionClosed(connection, link, error),
      drain: () => link.drained(),
    });
    this.#connections.add(connection);
    link.session = session;
    link.remote = connection.remote;
    link.localIp = connection.localIp;
    link.attach(connection, received);
    if (wasUp || !link.connected) return;
    this.#log('debug', 'peer-up', { peer: id, remote: connection.remote });
    this.#table.defer(() => this.#events.peerUp?.(id));
  }

  #connectionClosed(connection: Connection, link: Link, error: Error | undefined): void {
    this.#connections.delete(connection);
    if (!link.detach(connection) || this.#closing) return;
    this.#table.progressed();
    const { peer } = link;
    this.#log('debug', 'peer-down', { peer, ...errorFields(error) });
    this.#dialers.get(peer)?.connectionLost(error);
    this.#table.defer(() => this.#events.peerDown?.(peer, error));
  }

  #dialerGaveUp(to: NodeId, error: LabError): void {
    const link = this.#sessions.ensureLink(to);
    const { otherAnswered } = this.#events;
    if (!(error instanceof WrongPeerError) || otherAnswered === undefined) {
      link.fail(error.code, error.message, error);
      return;
    }
    this.#table.defer(() => {
      if (this.#table.links.get(to) !== link) return;
      const { unsent } = link;
      this.removePeer(to);
      otherAnswered(to, error.answered, unsent);
    });
  }

  #linkFailed(link: Link, error: LabError): void {
    const { peer } = link;
    // The peer may have been removed, or even re-added, since the link failed.
    if (this.#table.links.get(peer) !== link) return;
    this.#dialers.get(peer)?.stop();
    this.#dialers.delete(peer);
    this.#log('warn', 'peer-failed', { peer, ...errorFields(error) });
    this.#events.peerFailed?.(peer, error);
  }
}

function errorFields(error: Error | undefined): Readonly<Record<string, unknown>> {
  return error === undefined ? {} : { code: errorCode(error), message: errorText(error) };
}

/** Tracks a process's open connections so that it can close them all and wait for them. */
class OpenConnections {
  readonly #open = new Set<Connection>();
  #onEmpty = (): void => {};

  add(connection: Connection): void {
    this.#open.add(connection);
  }

  delete(connection: Connection): void {
    this.#open.delete(connection);
    if (this.#open.size === 0) this.#onEmpty();
  }

  /** Closes all connections gracefully and waits for them. Any that remain after `timeoutMs` are destroyed. */
  async end(timeoutMs: number): Promise<void> {
    for (const connection of this.#open) connection.end();
    const timer = setTimeout(() => {
      for (const connection of this.#open) connection.close(undefined);
    }, timeoutMs);
    await new Promise<void>((resolve) => {
      this.#onEmpty = resolve;
      if (this.#open.size === 0) resolve();
    });
    clearTimeout(timer);
  }
}
