/**
 * Reads and writes frames on a single TCP connection. The handshake's size limit and timeout apply until `establish`
 * marks the peer as authenticated. Socket errors are reported only through the `closed` handler.
 */
import type { Socket } from 'node:net';
import { LabError } from '../core/errors.ts';
import { FrameDecoder, HEADER_BYTES, writeHeader, type FrameHandler } from '../wire/frame.ts';
import { FRAME, HANDSHAKE_BYTES_MAX } from './frames.ts';
import { encodeRefusal } from './handshake.ts';
import type { LinkSocket } from './link.ts';
import { isTlsRecordStart, wrongModeError, type Sockets } from './sockets.ts';

const noop = (): void => {};

/** Idle time before keep-alive probes start. By default, it takes two hours to notice that a peer lost power. */
const KEEP_ALIVE_MS = 60_000;

interface ConnectionHandlers {
  /** Handles a received frame. Throws a `LabError` if the frame violates the protocol. */
  readonly frame: FrameHandler;
  /** Called if a frame is invalid or `frame` throws. The handler must close the connection. */
  readonly broken: (error: LabError) => void;
  /** Called once, when the connection has closed. */
  readonly closed: (error: Error | undefined) => void;
  /** Called when the socket can accept more data. */
  readonly drain?: () => void;
}

interface ConnectionOptions {
  /** The peer's address, for logging. */
  readonly remote: string;
  /** How long the peer has to authenticate. The timeout is doubled if the peer has sent a frame. */
  readonly handshakeMs: number;
  readonly explainError: Sockets['explainError'];
  /** Wraps an incoming socket in TLS. */
  readonly secure?: Sockets['secure'];
}

export class Connection implements LinkSocket {
  /** The peer's address, for logging. */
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

  /** The peer's address. A listener on all addresses sees IPv4 ones in their IPv6 form, which we undo. */
  get remoteIp(): string | undefined {
    return this.#socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, '');
  }

  get localIp(): string | undefined {
    return this.#socket.localAddress;
  }

  /** Marks the peer as authenticated. The new handlers and size limit apply from the next frame on. */
  establish(frameBytesMax: number, handlers: ConnectionHandlers): void {
    this.#isUnauthenticated = false;
    clearTimeout(this.#handshakeTimer);
    this.#decoder.setLimit(frameBytesMax);
    this.#handlers = handlers;
  }

  write(bytes: Uint8Array): boolean {
    const socket = this.#socket;
    // `socket.write` returns false after any large write, even if the kernel took all of it, so check the buffer too.
    return socket.writable && (socket.write(bytes) || socket.writableLength === 0);
  }

  writeFrame(type: number, payload: Uint8Array): void {
    const frame = new Uint8Array(HEADER_BYTES + payload.length);
    writeHeader(frame, 0, { type, payloadBytes: payload.length });
    frame.set(payload, HEADER_BYTES);
    this.write(frame);
  }

  /**
   * Sends a `refuse` frame and half-closes the connection. We keep reading and discarding data, because otherwise the
   * kernel would reset the connection and the frame could be lost. The handshake timer bounds the wait.
   */
  refuse(error: LabError): void {
    this.#error ??= error;
    this.#decoder.stop();
    this.writeFrame(FRAME.refuse, encodeRefusal(error));
    this.#socket.end();
  }

  /** Closes the connection immediately. */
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
   * Closes the connection if the peer hasn't authenticated. A peer that has sent a frame gets one extension. We let the
   * event loop read pending frames first, because in a busy process the timer can fire before they've been read.
   */
  #onHandshakeTimeout(handshakeMs: number): void {
    setImmediate(() => {
      if (!this.#isUnauthenticated) return;
      if (this.#hasReceivedFrame && !this.#isTimeoutExtended) {
        this.#isTimeoutExtended = true;
        this.#handshakeTimer.refresh();
        return;
      }
      this.close(
        new LabError('ERR_HANDSHAKE_TIMEOUT', `The handshake timed out after ${handshakeMs} ms`),
      );
    });
  }

  /** Peeks at the first byte, then either upgrades to TLS or rejects a peer that isn't using TLS. */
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
        this.#handlers.broken(
          wrongModeError("This process uses TLS, but the connecting peer doesn't"),
        );
    };
    plain.on('readable', peek);
  }

  #startReading(socket: Socket): void {
    socket.once('data', (chunk: Buffer) => {
      if (!isTlsRecordStart(chunk[0])) return;
      this.#handlers.broken(wrongModeError("The peer uses TLS, but this process doesn't"));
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
      // Only a `LabError` indicates a protocol violation by the peer. Anything else is a local bug, so rethrow it.
      if (!(error instanceof LabError)) throw error;
      this.#handlers.broken(error);
    }
  }

  /** Passes each frame to the current handler. That handler can change mid-chunk, when the handshake completes. */
  readonly #onHandshakeFrame: FrameHandler = (type, buffer, start, end) => {
    this.#hasReceivedFrame = true;
    this.#handlers.frame(type, buffer, start, end);
  };
}
