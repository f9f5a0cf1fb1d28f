/**
 * The sockets of each security mode. Every mode uses the handshake of `handshake.ts`. The modes differ in
 * what it proves, and in whether others can read the traffic.
 *
 * | mode   | connections | the handshake proves    | allowed               |
 * | ------ | ----------- | ----------------------- | --------------------- |
 * | `auth` | TCP         | knowledge of the secret | anywhere              |
 * | `tls`  | TLS         | the same, once more     | anywhere              |
 * | `off`  | TCP         | nothing                 | on loopback addresses |
 */
import { Buffer } from 'node:buffer';
import { connect } from 'node:net';
import type { LookupFunction, Socket, TcpNetConnectOpts } from 'node:net';
import type { SecurityMode } from './security-mode.ts';
import { LabError, errorCode } from '../core/errors.ts';
import { isLoopback, resolveLocalhost } from '../core/ip.ts';

/** The address of a listening process. */
export interface Address {
  readonly ip: string;
  readonly port: number;
}

/** Where to connect to. */
export interface Destination extends Address {
  /** If the name has several addresses, how long to try each before moving on. Default: Node's. */
  readonly attemptMs?: number;
}

/** Creates sockets. */
export interface Sockets {
  /** The caller must listen to `data` at once. The data is valid during the event only. */
  readonly connect: (to: Destination) => Socket;
  /** Wraps an incoming connection in TLS; absent in modes without TLS. */
  readonly secure?: (socket: Socket) => Socket;
  /** Gives a socket error a code that explains the cause. */
  readonly explainError: (error: Error) => Error;
}

/**
 * Node reads this much at a time. Data is processed before the next read, so all sockets share one buffer.
 */
const READ_BYTES = 65_536;
const readBuffer = Buffer.allocUnsafeSlow(READ_BYTES);

export const PLAIN_SOCKETS: Sockets = { connect: connectPlain, explainError: (error) => error };

/**
 * The socket's `data` events share one buffer: in a mostly idle process, allocating memory for each read would cost
 * more than the read. Node has no such option for accepted sockets.
 */
function connectPlain(to: Destination): Socket {
  const callback = (bytes: number): boolean => socket.emit('data', readBuffer.subarray(0, bytes));
  const socket = connect({ ...connectOptions(to), onread: { buffer: readBuffer, callback } });
  return socket;
}

/** A node named `localhost` listens on 127.0.0.1, even if the system knows the name only as ::1. */
export function connectOptions({ ip, port, attemptMs }: Destination): TcpNetConnectOpts {
  const options = { host: ip, port, autoSelectFamilyAttemptTimeout: attemptMs };
  return ip === 'localhost'
    ? { ...options, autoSelectFamily: true, lookup: lookupLocalhost }
    : options;
}

/**
 * Whether Node gave up on one of a name's addresses. In a busy process, its timer can fire before it sees that the
 * attempt has succeeded (nodejs/node#54359).
 */
export function hasAbandonedAttempt(error: Error | undefined): boolean {
  const errors: unknown = Reflect.get(Object(error), 'errors');
  return (
    Array.isArray(errors) && errors.slice(0, -1).some((each) => errorCode(each) === 'ETIMEDOUT')
  );
}

/** 127.0.0.1 first. The system's addresses follow, as the name may also lead to a node that listens on ::1. */
const lookupLocalhost: LookupFunction = (name, options, done) => {
  const first = { address: resolveLocalhost(name), family: 4 };
  process.getBuiltinModule('node:dns').lookup(name, { ...options, all: true }, (error, found) => {
    const others = error === null ? found.filter(({ address }) => address !== first.address) : [];
    done(null, [first, ...others]);
  });
};

/** The sockets of a mode. TLS is loaded only when it is used, as that takes milliseconds at the start. */
export async function socketsOf(mode: SecurityMode, secret: string): Promise<Sockets> {
  if (mode !== 'tls') return PLAIN_SOCKETS;
  const { tlsSockets } = await import('./tls-sockets.ts');
  return tlsSockets(secret);
}

/**
 * Checks that a mode is allowed for this address and secret.
 * @throws {LabError} `ERR_INSECURE`.
 */
export function demandSecurity(mode: SecurityMode, ip: string, secret: string): void {
  if (mode === 'off' && !isLoopback(ip)) {
    throw new LabError(
      'ERR_INSECURE',
      `security.mode is off and ${ip} can be reached from other machines; ` +
        'listen on 127.0.0.1, or choose security.mode auth or tls',
    );
  }
  if (mode !== 'off' && secret === '') {
    throw new LabError(
      'ERR_INSECURE',
      `security.mode is ${mode} and the secret on ${ip} is empty; ` +
        'give a secret, or choose security.mode off on a loopback address',
    );
  }
}

/** The peer uses another mode: only one of the two sides uses TLS. */
export function wrongModeError(message: string, cause?: unknown): LabError {
  return new LabError('ERR_WRONG_MODE', `${message}; security.mode must be the same`, { cause });
}

/**
 * Whether this is the first byte of a TLS record that begins or refuses a connection. No frame of this
 * protocol begins with it.
 */
export function isTlsRecordStart(first: number | undefined): boolean {
  return first === TLS_HANDSHAKE || first === TLS_ALERT;
}

const TLS_ALERT = 0x15;
const TLS_HANDSHAKE = 0x16;
