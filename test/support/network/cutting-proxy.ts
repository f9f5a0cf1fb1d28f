/**
 * A TCP proxy that cuts each connection midstream after a seeded random number of bytes. It can also delay each chunk
 * by a random number of event loop turns, which reorders data across connections.
 */
import { connect, createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import type { Random } from '../../../pkg/core/random.ts';

export interface CuttingProxyOptions {
  readonly targetPort: number;
  readonly random: Random;
  /**
   * The maximum number of bytes, in both directions combined, that a connection carries before it's cut. The minimum is
   * 1.
   */
  readonly cutBytesMax: number;
  /** The number of cuts after which new connections are left intact. */
  readonly cuts: number;
  /** The exclusive upper bound on the number of event loop turns for which each chunk is delayed. */
  readonly lagTurnsMax?: number;
}

export class CuttingProxy {
  /** Connections cut so far. */
  cuts = 0;
  readonly #options: CuttingProxyOptions;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(options: CuttingProxyOptions) {
    this.#options = options;
    this.#server = createServer((socket) => this.#relay(socket));
  }

  static async listen(
    options: CuttingProxyOptions,
  ): Promise<{ proxy: CuttingProxy; port: number }> {
    const proxy = new CuttingProxy(options);
    const port = await new Promise<number>((resolve) => {
      proxy.#server.listen(0, '127.0.0.1', () => {
        resolve((proxy.#server.address() as { port: number }).port);
      });
    });
    return { proxy, port };
  }

  close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  #relay(inside: Socket): void {
    const { targetPort, random, cutBytesMax, cuts, lagTurnsMax = 1 } = this.#options;
    const outside = connect(targetPort, '127.0.0.1');
    let left = this.cuts < cuts ? 1 + random.integer(cutBytesMax) : Infinity;
    const pass = (from: Socket, to: Socket): void => {
      this.#sockets.add(from);
      let before = Promise.resolve();
      const inTurn = (run: () => void): void => {
        if (lagTurnsMax === 1) run();
        else before = before.then(() => turns(random.integer(lagTurnsMax))).then(run);
      };
      const forward = (chunk: Buffer): void => {
        if (left <= 0) return;
        to.write(chunk.subarray(0, left));
        left -= chunk.length;
        if (left > 0) return;
        this.cuts += 1;
        // Close the receiver's side gracefully so that it gets the last bytes, and then reset the sender's side.
        to.end();
        // Don't reset a socket that's already shutting down, because Node.js would leak its handle. Destroy it instead.
        if (from.writableEnded) from.destroy();
        else from.resetAndDestroy();
      };
      from.on('data', (chunk: Buffer) => inTurn(() => forward(chunk)));
      from.on('error', () => {});
      from.on('close', () => {
        this.#sockets.delete(from);
        inTurn(() => to.destroySoon());
      });
    };
    pass(inside, outside);
    pass(outside, inside);
  }
}

async function turns(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await new Promise((resolve) => setImmediate(resolve));
}
