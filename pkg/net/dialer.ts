/** Connects to one peer, and reconnects until it is stopped or the peer refuses for good. */
import { LabError, errorCode } from '../core/errors.ts';
import { MASTER, compareNodeIds } from '../core/ids.ts';
import type { NodeId } from '../core/ids.ts';
import { Connection } from './connection.ts';
import { FRAME } from './frames.ts';
import { DialerHandshake, parseRefusal } from './handshake.ts';
import type { AuthenticatedPeer, ProcessIdentity } from './handshake.ts';
import { hasAbandonedAttempt, type Address, type Sockets } from './sockets.ts';
import type { MeshLimits } from './limits.ts';

/**
 * Whether `a` is the one that should dial `b`. Nodes dial the master; of two nodes, the one with the smaller id
 * dials. If both dial, the connection of the preferred dialer is kept.
 */
export function isPreferredDialer(a: NodeId, b: NodeId): boolean {
  if (a === MASTER || b === MASTER) return b === MASTER && a !== MASTER;
  return compareNodeIds(a, b) < 0;
}

/** Refusals by a live peer after which another attempt may succeed. */
const TRANSIENT_REFUSALS: readonly string[] = [
  'ERR_BUSY',
  'ERR_STALE',
  'ERR_CLOSING',
  'ERR_NOT_YET',
  'ERR_WRONG_DIALER',
];

/** Errors reported by TLS before the handshake. Another attempt would fail in the same way. */
const PERMANENT_ERRORS: readonly string[] = ['ERR_WRONG_SECRET', 'ERR_WRONG_MODE'];

/** The time for each of a name's addresses starts at Node's default, and grows if an attempt is abandoned. */
const ATTEMPT_MS = { first: 250, factor: 4, max: 16_000 };

/** If the reply to our hello isn't a valid frame, it didn't come from Murmuration. */
function explainForeignReply(error: LabError, { ip, port }: Address): LabError {
  if (error.code !== 'ERR_FRAME_TOO_BIG' && error.code !== 'ERR_BAD_FRAME') return error;
  return new LabError(
    error.code,
    `another program answers at this address (${ip}:${port}). Check the address, or choose another port.`,
  );
}

interface PeerDialerOptions {
  readonly self: ProcessIdentity;
  /** The session of this process towards the peer: see `LinkPosition`. */
  readonly session: string;
  readonly to: NodeId;
  readonly address: Address;
  readonly sockets: Sockets;
  readonly limits: MeshLimits;
  /** Additional refusals after which another attempt may succeed. */
  readonly transientRefusals: readonly string[];
  /** How many data frames have been received from the peer in this session so far. */
  readonly receivedFrom: (id: NodeId, session: string) => number;
  /** The peer is authenticated. The caller has to establish the connection. */
  readonly connected: (connection: Connection, peer: AuthenticatedPeer) => void;
  /** An attempt did not reach the peer; another one follows. */
  readonly attemptFailed: (error: Error) => void;
  /** An attempt failed, or a connection was lost; another attempt follows. */
  readonly retrying: (error: Error | undefined, afterMs: number) => void;
  /** The peer can never be reached; the dialer has stopped. */
  readonly failed: (error: LabError) => void;
}

export class PeerDialer {
  readonly #options: PeerDialerOptions;
  #backoffMs: number;
  #attemptMs = ATTEMPT_MS.first;
  #timer: NodeJS.Timeout | undefined;
  #attempt: Connection | undefined;
  #stopped = false;
  /** Whether this dialer made the current connection. */
  #ownsConnection = false;
  #connectedAt = 0;

  constructor(options: PeerDialerOptions) {
    this.#options = options;
    this.#backoffMs = options.limits.redialMs;
  }

  /**
   * Whether an attempt is in progress, or succeeded so recently that the peer may not know: both sides may
   * have dialled at the same time. Later than that, a peer that dials has lost the connection.
   */
  get isDialing(): boolean {
    if (this.#attempt !== undefined) return true;
    return (
      this.#ownsConnection &&
      performance.now() - this.#connectedAt < this.#options.limits.handshakeMs
    );
  }

  /** Connects for the first time. */
  dial(): void {
    const { self, session, to, address, sockets, limits } = this.#options;
    const handshake = new DialerHandshake(self, to, session);
    const socket = sockets.connect({ ...address, attemptMs: this.#attemptMs });
    const connection = new Connection(
      socket,
      {
        remote: `${address.ip}:${address.port}`,
        handshakeMs: limits.dialMs,
        explainError: sockets.explainError,
      },
      {
        frame: (type, buffer, start, end) => {
          this.#onHandshakeFrame(connection, handshake, type, buffer.subarray(start, end));
        },
        broken: (error) => {
          connection.refuse(error);
          this.#giveUp(explainForeignReply(error, address));
        },
        closed: (error) => {
          if (this.#attempt === connection) this.#attemptFailed(error);
        },
      },
    );
    this.#attempt = connection;
    socket.once('connect', () => connection.writeFrame(FRAME.hello, handshake.hello()));
  }

  /** The peer's own connection is used, so this dialer stays idle until it is lost. */
  yieldToPeer(): void {
    this.#ownsConnection = false;
    this.#connectedAt = performance.now();
    const superseded = new LabError('ERR_WRONG_DIALER', `${this.#options.to} has called meanwhile`);
    this.#abortAttempt((attempt) => attempt.refuse(superseded));
  }

  /** An established connection was lost: connects again, after a pause if it was short-lived. */
  connectionLost(error: Error | undefined): void {
    const { redialMs, redialMsMax } = this.#options.limits;
    if (performance.now() - this.#connectedAt > redialMsMax) this.#backoffMs = redialMs;
    this.#ownsConnection = false;
    this.#scheduleRedial(error);
  }

  /**
   * Handles a `refuse` frame, which comes instead of the welcome or after the proof. Closes the connection, and
   * gives up unless the refusal is transient.
   */
  handleRefusal(connection: Connection, payload: Uint8Array): void {
    const { code, why } = parseRefusal(payload);
    const text = `${this.#options.to} refuses this process (${code})`;
    const error = new LabError(code, why === undefined ? text : `${text}: ${why}`);
    if (!this.#isTransient(code)) this.#giveUp(error);
    connection.close(error);
  }

  /** Stops dialling, and ends an attempt in progress. */
  stop(): void {
    this.#stopped = true;
    this.#abortAttempt((attempt) => attempt.close(undefined));
  }

  #onHandshakeFrame(
    connection: Connection,
    handshake: DialerHandshake,
    type: number,
    payload: Uint8Array,
  ): void {
    if (type === FRAME.refuse) {
      this.handleRefusal(connection, payload);
      return;
    }
    if (type !== FRAME.welcome) {
      throw new LabError('ERR_BAD_FRAME', `a frame of type ${type} in place of the welcome`);
    }
    const { proof, peer } = handshake.prove(payload, this.#options.receivedFrom);
    connection.writeFrame(FRAME.proof, proof);
    this.#attempt = undefined;
    this.#ownsConnection = true;
    this.#connectedAt = performance.now();
    this.#options.connected(connection, peer);
  }

  #abortAttempt(end: (attempt: Connection) => void): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const attempt = this.#attempt;
    this.#attempt = undefined;
    if (attempt !== undefined) end(attempt);
  }

  #isTransient(code: string): boolean {
    return TRANSIENT_REFUSALS.includes(code) || this.#options.transientRefusals.includes(code);
  }

  #attemptFailed(error: Error | undefined): void {
    this.#attempt = undefined;
    if (this.#stopped) return;
    if (error instanceof LabError && PERMANENT_ERRORS.includes(error.code)) {
      this.#giveUp(error);
      return;
    }
    if (hasAbandonedAttempt(error) && this.#attemptMs < ATTEMPT_MS.max) {
      this.#attemptMs *= ATTEMPT_MS.factor;
    } else if (!this.#isTransient(errorCode(error))) {
      this.#options.attemptFailed(error ?? new LabError('ERR_HUNG_UP', 'the other side hung up'));
    }
    this.#scheduleRedial(error);
  }

  #scheduleRedial(error: Error | undefined): void {
    if (this.#stopped) return;
    const afterMs = this.#backoffMs;
    this.#backoffMs = Math.min(2 * this.#backoffMs, this.#options.limits.redialMsMax);
    this.#options.retrying(error, afterMs);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.dial();
    }, afterMs);
  }

  #giveUp(error: LabError): void {
    this.#stopped = true;
    this.#options.failed(error);
  }
}
