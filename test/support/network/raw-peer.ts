/** A peer that knows the secret and sends individual frames, so that tests can violate the wire protocol. */
import type { Socket } from 'node:net';
import { nodeId } from '../../../pkg/core/ids.ts';
import { FRAME } from '../../../pkg/net/frames.ts';
import { DialerHandshake, randomToken, parseRefusal } from '../../../pkg/net/handshake.ts';
import { PLAIN_SOCKETS } from '../../../pkg/net/sockets.ts';
import type { SecurityMode } from '../../../pkg/net/security-mode.ts';
import { tlsSockets } from '../../../pkg/net/tls-sockets.ts';
import { FrameDecoder, HEADER_BYTES, writeHeader } from '../../../pkg/wire/frame.ts';
import { TEST_RUN, type TestNode } from './test-node.ts';

const SESSION = randomToken();

export class RawPeer {
  readonly id = nodeId('n1');
  readonly #socket: Socket;
  readonly #dialer: DialerHandshake;
  readonly #frames: { type: number; payload: Buffer }[] = [];
  #wake = (): void => {};

  /** Connects as n1, always with the same session token. */
  constructor(node: TestNode, mode: SecurityMode = 'auth') {
    const secret = mode === 'off' ? '' : 'known to the run';
    const self = { id: this.id, run: TEST_RUN, mode, secret };
    this.#dialer = new DialerHandshake(self, node.id, SESSION);
    const sockets = mode === 'tls' ? tlsSockets(secret) : PLAIN_SOCKETS;
    this.#socket = sockets.connect(node.mesh.address);
    const decoder = new FrameDecoder(65_536);
    this.#socket.on('error', () => {});
    this.#socket.on('data', (chunk: Buffer) => {
      decoder.push(chunk, (type, buffer, start, end) => {
        this.#frames.push({ type, payload: Buffer.from(buffer.slice(start, end)) });
        this.#wake();
      });
    });
  }

  /** Writes raw bytes, which don't have to form a valid frame. */
  write(bytes: Uint8Array): void {
    this.#socket.write(bytes);
  }

  send(type: number, payload: Uint8Array): void {
    const frame = Buffer.alloc(HEADER_BYTES + payload.length);
    writeHeader(frame, 0, { type, payloadBytes: payload.length });
    frame.set(payload, HEADER_BYTES);
    this.#socket.write(frame);
  }

  /** Waits for the next frame of any type. */
  async next(): Promise<{ type: number; payload: Buffer }> {
    for (;;) {
      const frame = this.#frames.shift();
      if (frame !== undefined) return frame;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Performs the first half of the handshake, and returns a function that completes it by sending the proof. */
  async greet(received = 0): Promise<() => void> {
    this.send(FRAME.hello, this.#dialer.hello());
    const { proof } = this.#dialer.prove((await this.next()).payload, () => received);
    return () => this.send(FRAME.proof, proof);
  }

  /** Waits for the next frame, which should be a rejection, and returns its error code. */
  async refusal(): Promise<string> {
    const { type, payload } = await this.next();
    return type === FRAME.refuse ? parseRefusal(payload).code : `a frame of type ${type}`;
  }

  /** Waits for the next frame and returns the count that it acknowledges, or -1 if it isn't an `ack` frame. */
  async ack(): Promise<number> {
    const { type, payload } = await this.next();
    return type === FRAME.ack ? payload.readDoubleBE() : -1;
  }

  cut(): void {
    this.#socket.resetAndDestroy();
  }
}
