/** The options and events of a mesh. */
import type { LabError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { SecurityMode } from './security-mode.ts';
import type { Address } from './sockets.ts';
import type { MeshLimits } from './limits.ts';

type MeshLogLevel = 'debug' | 'info' | 'warn' | 'error';
export type MeshLog = (
  level: MeshLogLevel,
  event: string,
  fields: Readonly<Record<string, unknown>>,
) => void;

/**
 * Called on a later turn of the event loop, never during a call of the mesh. Only `peerReplacing` is called
 * at once.
 */
export interface MeshEvents {
  /** From now on, messages to the peer go to the process that replaces it; `peerReplaced` follows. */
  readonly peerReplacing?: (id: NodeId) => void;
  /** The peer is connected, for the first time or again. */
  readonly peerUp?: (id: NodeId) => void;
  /** The connection was lost. If the peer is alive, no message is lost. */
  readonly peerDown?: (id: NodeId, error: Error | undefined) => void;
  /**
   * An attempt to reach the peer failed: connection refused, no route, or no answer in time. It is dialled
   * again until it is removed. Not called when a live peer's refusal is transient.
   */
  readonly dialFailed?: (id: NodeId, error: Error) => void;
  /**
   * Another process has replaced the peer (see `successors`), or the peer had removed this process and starts
   * a new link. Messages queued for it are dropped. Comes before the `peerUp` of the new one.
   */
  readonly peerReplaced?: (id: NodeId) => void;
  /**
   * A different process of the run has answered at the peer's address. The peer was removed, and never received
   * anything from this process. Without this handler, the peer fails instead.
   */
  readonly otherAnswered?: (
    called: NodeId,
    answered: NodeId,
    unsentBodies: readonly unknown[],
  ) => void;
  /**
   * With `isolatesPeers`: much waits for the peer, and it has accepted nothing for `stallMs`.
   * @param roomBytes How much more may wait.
   */
  readonly peerStalled?: (id: NodeId, roomBytes: number) => void;
  /** A stalled peer accepts data again, or its link has ended. */
  readonly peerResumed?: (id: NodeId) => void;
  /** The peer has failed for good: messages to it are lost from now on. */
  readonly peerFailed?: (id: NodeId, error: LabError) => void;
}

export interface MeshOptions {
  /**
   * The id, or a function that derives it from the address, which is known only after listening if the port
   * is 0.
   */
  readonly id: NodeId | ((address: Address) => NodeId);
  readonly ip: string;
  /** 0 chooses a free port. */
  readonly port: number;
  /** The name of the run; at most 128 characters. */
  readonly run: string;
  /** Known only to the processes of this run. */
  readonly secret: string;
  /** See `sockets.ts`; `off` is for loopback addresses only. Default: `auth`. */
  readonly security?: { readonly mode: SecurityMode };
  /**
   * What happens when a process has the id of a known peer but another session: it is refused, or accepted
   * once the known peer is not connected. Default: `refuse`.
   */
  readonly successors?: 'refuse' | 'accept';
  readonly limits?: Partial<MeshLimits>;
  /** Other limits for the link to a peer. Both ends must use the same. */
  readonly limitsOf?: (peer: NodeId) => Partial<MeshLimits> | undefined;
  readonly log?: MeshLog;
  readonly events?: MeshEvents;
}

/** A peer that this process dials, or that dials it. */
export type PeerOptions =
  | { readonly id: NodeId; readonly dial: false }
  | {
      readonly id: NodeId;
      readonly dial: true;
      readonly ip: string;
      readonly port: number;
      /**
       * This process replaces a dead one, and the peer may not know that yet. If the peer refuses it as a
       * duplicate, it is dialled again.
       */
      readonly succeeding?: boolean;
    };
