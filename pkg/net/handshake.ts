/**
 * The handshake: two processes of one run prove to each other that they know its secret, before either
 * accepts anything else. Pure: no sockets, no clock.
 *
 * | step | frame     | fields                                                              |
 * | ---- | --------- | ------------------------------------------------------------------- |
 * | 1    | `hello`   | `magic`, `version`, `mode`, `run`, `from`, `to`, `session`, `nonce` |
 * | 2    | `welcome` | `from`, `session`, `nonce`, `received`, `mac`                       |
 * | 3    | `proof`   | `received`, `mac`; data may follow at once                          |
 *
 * `mac` = HMAC-SHA256(secret, role, version, mode, run, both ids, both sessions, both nonces, received). Both
 * nonces are fresh, which prevents replay attacks. The role prevents reflection attacks, in which a side gets
 * its own proof back. `session` is drawn once per process and link: see `LinkPosition`. With the mode `off` the
 * secret is empty, and nothing is proved.
 *
 * The payloads are JSON of at most 1 KiB. Unauthenticated peers reach no other parser.
 */
import { Buffer } from 'node:buffer';
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { LabError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import {
  anything,
  object,
  string,
  type Schema,
  asInteger,
  asNodeId,
  asRecord,
  asString,
} from '../wire/schema.ts';
import type { SecurityMode } from './security-mode.ts';
import type { UnknownRecord } from '../core/json.ts';

const MAGIC = 'murmuration';
const VERSION = 2;
const NONCE_BYTES = 16;
const TEXT_MAX = 128;
const ERROR_CODE = /^ERR_[A-Z_]{1,40}$/;
/** A peer's text may appear in our output only if it is short and has no control characters. */
const PRINTABLE_TEXT = /^[ -~]{1,300}$/;

const text = string(TEXT_MAX);
const proofFields = { received: asInteger, mac: text };
const welcomeFrame = object({ from: asNodeId, session: text, nonce: text, ...proofFields });
const proofFrame = object(proofFields);
const refuseFrame = object({ code: text, why: anything });

/** The identity of a process in one run. */
export interface ProcessIdentity {
  readonly id: NodeId;
  /** The name of the run, by which processes of another run are recognized. At most 128 characters. */
  readonly run: string;
  readonly mode: SecurityMode;
  /** Known only to the processes of the run; empty when the mode is `off`. */
  readonly secret: string;
}

/** The state of the link to a peer, as this process reports it in a handshake. */
export interface LinkPosition {
  /**
   * A random token, drawn once per process and again after the peer was removed. A new session starts all counts at
   * 0.
   */
  readonly session: string;
  /** The number of data frames received from the peer. */
  readonly received: number;
  /** The number of data frames that the peer has acknowledged. Not sent. */
  readonly acked: number;
}

/** The authenticated identity of the peer, and how many frames it has received from this process. */
export interface AuthenticatedPeer {
  readonly id: NodeId;
  readonly session: string;
  readonly received: number;
}

/** Refuses an authenticated peer. Unlike other errors, its message is sent to the peer. */
export class ExplainedRefusal extends LabError {}

/** The process that answered belongs to the run, but is not the one that was dialled. */
export class WrongPeerError extends LabError {
  readonly answered: NodeId;

  constructor(called: NodeId, answered: NodeId) {
    super('ERR_WRONG_PEER', `${called} was called and ${answered} answered`);
    this.answered = answered;
  }
}

/** 128 random bits as text: a nonce or a session. */
export function randomToken(): string {
  return randomBytes(NONCE_BYTES).toString('base64url');
}

/** The connecting side. One object per connection. */
export class DialerHandshake {
  readonly #self: ProcessIdentity;
  readonly #to: NodeId;
  readonly #session: string;
  readonly #nonce = randomToken();

  constructor(self: ProcessIdentity, to: NodeId, session: string) {
    this.#self = self;
    this.#to = to;
    this.#session = session;
  }

  hello(): Uint8Array {
    const { id, mode, run } = this.#self;
    return toJson({
      magic: MAGIC,
      version: VERSION,
      mode,
      run,
      from: id,
      to: this.#to,
      session: this.#session,
      nonce: this.#nonce,
    });
  }

  /**
   * Checks the acceptor's welcome.
   * @param receivedFrom How many data frames have been received from a peer in a session so far.
   * @returns the proof to send, and the identity of the acceptor.
   * @throws {LabError} `ERR_BAD_HELLO`, `ERR_WRONG_SECRET`, `ERR_WRONG_PEER`.
   */
  prove(
    payload: Uint8Array,
    receivedFrom: (id: NodeId, session: string) => number,
  ): { proof: Uint8Array; peer: AuthenticatedPeer } {
    const {
      from: id,
      session,
      nonce,
      received: peerReceived,
      mac,
    } = fromJson(payload, welcomeFrame);
    const parties: Parties = {
      dialer: { id: this.#self.id, session: this.#session, nonce: this.#nonce },
      acceptor: { id, session, nonce },
    };
    verify(mac, sign(this.#self, 'acceptor', parties, peerReceived), id);
    if (id !== this.#to) throw new WrongPeerError(this.#to, id);
    const received = receivedFrom(id, session);
    return {
      proof: toJson({ received, mac: sign(this.#self, 'dialer', parties, received) }),
      peer: { id, session, received: peerReceived },
    };
  }
}

/** The accepting side. One object per connection; `welcome` comes before `admit`. */
export class AcceptorHandshake {
  readonly #self: ProcessIdentity;
  readonly #isOwnSession: (session: string) => boolean;
  readonly #nonce = randomToken();
  #dialer: Party | undefined;
  #announced: LinkPosition = { session: '', received: 0, acked: 0 };

  /** @param isOwnSession Whether a session belongs to this process, which may dial itself at another address. */
  constructor(self: ProcessIdentity, isOwnSession: (session: string) => boolean) {
    this.#self = self;
    this.#isOwnSession = isOwnSession;
  }

  /** The state that was sent with the welcome. It must still be the same when the proof arrives. */
  get announced(): LinkPosition {
    return this.#announced;
  }

  /**
   * Answers a hello. The dialer is not authenticated yet. If it expected another node, the answer shows which node
   * it has reached.
   * @param positionOf The state of the link to a peer in this session.
   * @throws {LabError} `ERR_BAD_HELLO`, `ERR_BAD_MAGIC`, `ERR_BAD_VERSION`, `ERR_WRONG_MODE`, `ERR_WRONG_RUN`, or
   *   `ERR_DUPLICATE_ID` for a dialer with our own id, unless that is this process itself.
   */
  welcome(
    payload: Uint8Array,
    positionOf: (id: NodeId, session: string) => LinkPosition,
  ): Uint8Array {
    const { id, session, nonce } = fromJson(payload, (hello) => this.#parseHello(hello));
    this.#dialer = { id, session, nonce };
    this.#announced = positionOf(id, session);
    const { received } = this.#announced;
    return toJson({
      from: this.#self.id,
      session: this.#announced.session,
      nonce: this.#nonce,
      received,
      mac: sign(this.#self, 'acceptor', this.#parties(this.#dialer), received),
    });
  }

  /**
   * Checks the dialer's proof.
   * @returns the identity of the dialer.
   * @throws {LabError} `ERR_BAD_HELLO`, also for a proof before the hello; `ERR_WRONG_SECRET`.
   */
  admit(payload: Uint8Array): AuthenticatedPeer {
    if (this.#dialer === undefined) throw new LabError('ERR_BAD_HELLO', 'a proof before the hello');
    const { received, mac } = fromJson(payload, proofFrame);
    const { id, session } = this.#dialer;
    verify(mac, sign(this.#self, 'dialer', this.#parties(this.#dialer), received), id);
    return { id, session, received };
  }

  #parties(dialer: Party): Parties {
    const { session } = this.#announced;
    return { dialer, acceptor: { id: this.#self.id, session, nonce: this.#nonce } };
  }

  /** Checks field by field, so that a dialer of another version gets that error, whatever its other fields are. */
  #parseHello(hello: unknown): Party {
    const fields = asRecord(hello, 'handshake');
    const { id, mode, run } = this.#self;
    demand(fields['magic'] === MAGIC, 'ERR_BAD_MAGIC', 'the caller does not speak murmuration');
    const version = asInteger(fields['version'], 'version');
    demand(version === VERSION, 'ERR_BAD_VERSION', `the caller has version ${version}`);
    const peerMode = asString(fields['mode'], 'mode', TEXT_MAX);
    demand(
      peerMode === mode,
      'ERR_WRONG_MODE',
      `security.mode: ${peerMode} calls, this is ${mode}`,
    );
    const from = asNodeId(fields['from'], 'from');
    const peerRun = asString(fields['run'], 'run', TEXT_MAX);
    demand(peerRun === run, 'ERR_WRONG_RUN', `${from} belongs to the run "${peerRun}"`);
    const session = asString(fields['session'], 'session', TEXT_MAX);
    const isIdAllowed = from !== id || this.#isOwnSession(session);
    demand(isIdAllowed, 'ERR_DUPLICATE_ID', `another process calls itself ${id}`);
    return { id: from, session, nonce: asString(fields['nonce'], 'nonce', TEXT_MAX) };
  }
}

/**
 * The payload of a `refuse` frame. It contains only the code, unless the error is an `ExplainedRefusal`:
 * unauthenticated peers learn nothing more.
 */
export function encodeRefusal(error: LabError): Uint8Array {
  const { code, message } = error;
  return toJson(error instanceof ExplainedRefusal ? { code, why: message } : { code });
}

/** Parses a `refuse` frame. */
export function parseRefusal(payload: Uint8Array): { code: string; why: string | undefined } {
  const { code, why } = fromJson(payload, refuseFrame);
  return {
    code: ERROR_CODE.test(code) ? code : 'ERR_REFUSED',
    why: typeof why === 'string' && PRINTABLE_TEXT.test(why) ? why : undefined,
  };
}

interface Party {
  readonly id: NodeId;
  readonly session: string;
  readonly nonce: string;
}

interface Parties {
  readonly dialer: Party;
  readonly acceptor: Party;
}

function sign(
  self: ProcessIdentity,
  role: 'dialer' | 'acceptor',
  { dialer, acceptor }: Parties,
  received: number,
): string {
  const signed = [
    [MAGIC, VERSION, role, self.mode, self.run, received],
    [dialer.id, dialer.session, dialer.nonce],
    [acceptor.id, acceptor.session, acceptor.nonce],
  ];
  return createHmac('sha256', self.secret).update(JSON.stringify(signed)).digest('base64url');
}

function verify(mac: string, expected: string, id: NodeId): void {
  const [given, wanted] = [Buffer.from(mac), Buffer.from(expected)];
  const equal = given.length === wanted.length && timingSafeEqual(given, wanted);
  demand(equal, 'ERR_WRONG_SECRET', `${id} does not know the secret of this run`);
}

function demand(condition: boolean, code: string, message: string): void {
  if (!condition) throw new LabError(code, message);
}

function toJson(value: UnknownRecord): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}

function fromJson<T>(payload: Uint8Array, parse: Schema<T>): T {
  try {
    const value: unknown = JSON.parse(Buffer.from(payload).toString());
    return parse(value, '');
  } catch (error) {
    if (error instanceof LabError && error.code !== 'ERR_BAD_SHAPE') throw error;
    throw new LabError('ERR_BAD_HELLO', 'a frame of the handshake makes no sense', {
      cause: error,
    });
  }
}
