/** The options and events of a mesh. */
import type { LabError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { SecurityMode } from './security-mode.ts';
import type { Address } from './sockets.ts';
import type { MeshLimits } from './limits.ts';
import type { VersionRefusal } from './handshake.ts';

type MeshLogLevel = 'debug' | 'info' | 'warn' | 'error';
export type MeshLog = (
  level: MeshLogLevel,
  event: string,
  fields: Readonly<Record<string, unknown>>,
) => void;

/** Except for `peerReplacing`, handlers run on a later turn of the event loop, never during a call into the mesh. */
export interface MeshEvents {
  /** Called before `peerReplaced`, when a new process is replacing the peer. Later messages go to the new process. */
  readonly peerReplacing?: (id: NodeId) => void;
  /** The peer has connected or reconnected. */
  readonly peerUp?: (id: NodeId) => void;
  /** The connection was lost. No messages are lost as long as the peer is still alive. */
  readonly peerDown?: (id: NodeId, error: Error | undefined) => void;
  /**
   * A connection attempt was refused, found no route, or timed out. The mesh keeps redialing until the peer is removed.
   * This isn't called for a transient rejection from a live peer.
   */
  readonly dialFailed?: (id: NodeId, error: Error) => void;
  /**
   * Another process has replaced the peer (see `successors`), or the peer removed this process and is starting a new
   * link. Messages queued for the old link are dropped. This event precedes `peerUp` for the new link.
   */
  readonly peerReplaced?: (id: NodeId, isSameProcess: boolean) => void;
  /**
   * We dialed the peer, but a different process from the same run responded. The mesh has removed the peer, which never
   * received any messages from us. If this handler isn't set, the mesh fails the peer's link instead.
   */
  readonly otherAnswered?: (
    called: NodeId,
    answered: NodeId,
    unsentBodies: readonly unknown[],
  ) => void;
  /**
   * The peer's queue is congested and has made no progress for `stallMs`. Only called if `isolatesPeers` is set.
   * @param roomBytes The space left in the queue.
   */
  readonly peerStalled?: (id: NodeId, roomBytes: number) => void;
  /** A stalled peer is accepting data again, or its link has closed. */
  readonly peerResumed?: (id: NodeId) => void;
  /** We refused a process because it runs another release. */
  readonly otherRelease?: (refusal: VersionRefusal) => void;
  /** The link has failed permanently, so any further messages to the peer are lost. */
  readonly peerFailed?: (id: NodeId, error: LabError) => void;
}

export interface MeshOptions {
  /** This process's ID, or a function that derives it from the listen address (useful with port 0). */
  readonly id: NodeId | ((address: Address) => NodeId);
  readonly ip: string;
  /** Use 0 to pick any free port. */
  readonly port: number;
  /** The run's name, at most 128 characters. */
  readonly run: string;
  /** Known only to the run's processes. */
  readonly secret: string;
  /** See `sockets.ts`. `off` is only allowed on loopback addresses. Default: `auth`. */
  readonly security?: { readonly mode: SecurityMode };
  /**
   * How to treat a process that has a known peer's ID but a different session. `refuse` always rejects the new process,
   * and `accept` admits the new process once the known peer has disconnected. Default: `refuse`.
   */
  readonly successors?: 'refuse' | 'accept';
  readonly limits?: Partial<MeshLimits>;
  /** Overrides the limits for the link to a specific peer. Both ends must use the same limits. */
  readonly limitsOf?: (peer: NodeId) => Partial<MeshLimits> | undefined;
  readonly log?: MeshLog;
  readonly events?: MeshEvents;
}

/** A peer to connect to. Either this process or the peer does the dialing. */
export type PeerOptions =
  | { readonly id: NodeId; readonly dial: false }
  | {
      readonly id: NodeId;
      readonly dial: true;
      readonly ip: string;
      readonly port: number;
      /**
       * Set if this process replaces a crashed process. The peer may not know about the crash yet, so if it rejects
       * our ID as a duplicate, we dial again.
       */
      readonly succeeding?: boolean;
    };
