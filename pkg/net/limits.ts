/** The limits and timeouts of a mesh. `Mesh.listen` can override the defaults. */

export interface MeshLimits {
  /** The maximum size of a frame in bytes, including its type and payload. */
  readonly frameBytesMax: number;
  /** A link becomes congested when its queue exceeds this many bytes. It recovers when the queue drops to half that. */
  readonly congestedBytes: number;
  /** The maximum number of bytes in a link's send or receive queue. The link fails if either queue exceeds this. */
  readonly queueBytesMax: number;
  /**
   * Whether a slow peer affects only the messages sent to it. If true, a slow peer never fails its link or congests the
   * transport. Instead, `send` rejects any message that doesn't fit in the queue, and stalls are reported as events.
   */
  readonly isolatesPeers: boolean;
  /** A congested link stalls after this long without progress. A stalled link fails unless `isolatesPeers` is set. */
  readonly stallMs: number;
  /** How many bytes we receive before an acknowledgment is due. Capped at a quarter of `queueBytesMax`. */
  readonly ackBytes: number;
  /** How many frames we receive before an acknowledgment is due. Each ack costs both sides a system call. */
  readonly ackFrames: number;
  /**
   * How long to wait before piggybacking an acknowledgment on outgoing data. The long delay keeps acknowledgments rare.
   * They're expensive for a mostly idle process, because each one runs rarely used code on both sides.
   */
  readonly ackPiggybackMs: number;
  /**
   * How long to wait before sending a standalone acknowledgment. A long wait lets one acknowledgment cover many rounds.
   * Waiting is safe, because a process with light traffic doesn't need acknowledgments until it shuts down. At that
   * point, it explicitly requests them.
   */
  readonly ackDelayMs: number;
  /** How long an incoming connection has to authenticate. The timeout is doubled if the peer has sent a frame. */
  readonly handshakeMs: number;
  /**
   * How long a dialer waits for a peer to respond. This is longer than `handshakeMs` because redialing only adds to a
   * busy peer's load: the peer would have to process both the old connection and the new one.
   */
  readonly dialMs: number;
  /** The maximum number of unauthenticated connections. If it's exceeded, the oldest one is closed. */
  readonly unauthenticatedMax: number;
  /** The initial and maximum backoff between connection attempts. The backoff doubles after each attempt. */
  readonly redialMs: number;
  readonly redialMsMax: number;
  /** How long a peer can ignore a request for an acknowledgment before we check whether its machine has rebooted. */
  readonly silenceMs: number;
  /** How long `close` waits for connections to shut down gracefully. */
  readonly closeMs: number;
}

export const DEFAULT_LIMITS: MeshLimits = {
  frameBytesMax: 16_777_216,
  congestedBytes: 1_048_576,
  queueBytesMax: 67_108_864,
  isolatesPeers: false,
  stallMs: 10_000,
  ackBytes: 262_144,
  ackFrames: 8192,
  ackPiggybackMs: 2500,
  ackDelayMs: 5000,
  handshakeMs: 5000,
  dialMs: 15_000,
  unauthenticatedMax: 1024,
  redialMs: 10,
  redialMsMax: 500,
  silenceMs: 1000,
  closeMs: 1000,
};
