/**
 * One TCP connection: a socket split into frames. It starts unauthenticated, with the limits of the
 * handshake, until `establish` hands it to a link. Socket errors leave this file only as the argument of
 * `closed`.
 */
import type { Socket } from 'node:net';
import { LabError } from '../core/errors.ts';
import { FrameDecoder, HEADER_BYTES, writeHeader } from '../wire/frame.ts';
import type { FrameHandler } from '../wire/frame.ts';
import { FRAME, HANDSHAKE_BYTES_MAX } from './frames.ts';
import { encodeRefusal } from './handshake.ts';
import type { LinkSocket } from './link.ts';
import { isTlsRecordStart, wrongModeError } from './sockets.ts';
import type { Sockets } from './sockets.ts';

const noop = (): void => {};

/** Without a delay of its own, an accepted socket would take two hours to notice a peer that has lost power. */
const KEEP_ALIVE_MS = 60_000;

interface ConnectionHandlers {
  /** Throws a `LabError` when the frame violates the protocol. */
  readonly frame: FrameHandler;
  /** Called with the error that `frame` threw, or for an invalid frame. The handler closes the connection. */
  readonly broken: (error: LabError) => void;
  /** The connection has ended; called once. */
  readonly closed: (error: Error | undefined) => void;
  /** The socket accepts more data again. */
  readonly drain?: () => void;
}

interface ConnectionOptions {
  /** The address of the peer, for the log. */
  readonly remote: string;
  /** An unauthenticated connection is closed after this time, or after twice as long if the peer has sent a frame. */
  readonly handshakeMs: number;
  readonly explainError: Sockets['explainError'];
  /** Wraps an incoming socket in TLS. */
  readonly secure?: Sockets['secure'];
}

export class Connection implements LinkSocket {
  /** The address of the peer, for the log. */
  readonly remote: string;
  readonly #explainError: Sockets['explainError'];
  #socket: Socket;
  readonly #decoder = new FrameDecoder(HANDSHAKE_BYTES_MAX);
  readonly #handshakeTimer: NodeJS.Timeout;
  #handlers: ConnectionHandlers;
  #isUnauthenticated = true;
  #hasReceivedFrame = false;
  #isTimeoutExtended = false;
  #error: Error | undefined;

  constructor(
    socket: Socket,
    { remote, handshakeMs, explainError, secure }: ConnectionOptions,
    handlers: ConnectionHandlers,
  ) {
    this.#socket = socket;
    this.#explainError = explainError;
    this.remote = remote;
    this.#handlers = handlers;
    this.#handshakeTimer = setTimeout(
      () => this.#onHandshakeTimeout(handshakeMs),
      handshakeMs,
    ).unref();
    socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS);
    this.#watchForClose(socket);
    if (secure === undefined) this.#startReading(socket);
    else this.#upgradeToTls(socket, secure);
  }

  /** The IP address of this end. */
  get localIp(): string | undefined {
    return this.#socket.localAddress;
  }

  /** The peer is authenticated: from the next frame on, other handlers and limits apply. */
  establish(frameBytesMax: number, handlers: ConnectionHandlers): void {
    this.#isUnauthenticated = false;
    clearTimeout(this.#handshakeTimer);
    this.#decoder.setLimit(frameBytesMax);
    this.#handlers = handlers;
  }

  write(bytes: Uint8Array): boolean {
    const socket = this.#socket;
    // Node reports a full socket after any large write, even if the kernel has taken all of it.
    return socket.writable && (socket.write(bytes) || socket.writableLength === 0);
  }

  writeFrame(type: number, payload: Uint8Array): void {
    const frame = new Uint8Array(HEADER_BYTES + payload.length);
    writeHeader(frame, 0, { type, payloadBytes: payload.length });
    frame.set(payload, HEADER_BYTES);
    this.write(frame);
  }

  /**
   * Sends the reason, and ends the connection. Further data is read and discarded; otherwise the kernel would
   * reset the connection, and the reason could be lost. The handshake timer limits how long this takes.
   */
  refuse(error: LabError): void {
    this.#error ??= error;
    this.#decoder.stop();
    this.writeFrame(FRAME.refuse, encodeRefusal(error));
    this.#socket.end();
  }

  /** Closes the connection at once. */
  close(error: Error | undefined): void {
    this.#error ??= error;
    this.#decoder.stop();
    this.#socket.destroy();
  }

  /** Closes the connection once everything is written. Further frames are ignored. */
  end(): void {
    this.#decoder.stop();
    this.#handlers = { ...this.#handlers, drain: noop };
    this.#socket.end();
  }

  /**
   * If this process was busy, frames may be waiting behind the timer, so they are read first. A peer that has
   * sent something gets one extension of the timeout, and no more.
   */
  #onHandshakeTimeout(handshakeMs: number): void {
    setImmediate(() => {
      if (!this.#isUnauthenticated) return;
      if (this.#hasReceivedFrame && !this.#isTimeoutExtended) {
        this.#isTimeoutExtended = true;
        this.#handshakeTimer.refresh();
        return;
      }
      this.close(new LabError('ERR_HANDSHAKE_TIMEOUT', `no handshake within ${handshakeMs} ms`));
    });
  }

  /** Waits for the first byte. Then continues inside TLS, or refuses a peer that does not use TLS. */
  #upgradeToTls(plain: Socket, secure: (socket: Socket) => Socket): void {
    const peek = (): void => {
      const first: unknown = plain.read(1);
      if (!(first instanceof Uint8Array)) return;
      plain.off('readable', peek);
      plain.unshift(first);
      if (isTlsRecordStart(first[0])) {
        this.#socket = secure(plain);
        this.#watchForClose(this.#socket);
      }
      this.#startReading(this.#socket);
      if (this.#socket === plain)
        this.#handlers.broken(wrongModeError('the caller does not speak TLS'));
    };
    plain.on('readable', peek);
  }

  #startReading(socket: Socket): void {
    socket.once('data', (chunk: Buffer) => {
      if (!isTlsRecordStart(chunk[0])) return;
      this.#handlers.broken(wrongModeError('the other side speaks TLS and this process does not'));
    });
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    socket.on('drain', () => this.#handlers.drain?.());
  }

  #watchForClose(socket: Socket): void {
    socket.on('error', (error) => {
      this.#error ??= this.#explainError(error);
    });
    socket.on('close', () => {
      if (socket !== this.#socket) return;
      clearTimeout(this.#handshakeTimer);
      this.#decoder.stop();
      this.#handlers.closed(this.#error);
    });
  }

  #onData(chunk: Buffer): void {
    try {
      this.#decoder.push(
        chunk,
        this.#isUnauthenticated ? this.#onHandshakeFrame : this.#handlers.frame,
      );
    } catch (error) {
      // Any other error is a bug in this program, not caused by the peer.
      if (!(error instanceof LabError)) throw error;
      this.#handlers.broken(error);
    }
  }

  /** Looks up the handler for each frame: one frame may establish the connection, and the next be in the same chunk. */
  readonly #onHandshakeFrame: FrameHandler = (type, buffer, start, end) => {
    this.#hasReceivedFrame = true;
    this.#handlers.frame(type, buffer, start, end);
  };
}
