/** Allocates ports dynamically, so that tests running in parallel don't collide. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { createServer, type Socket } from 'node:net';
import { randomInt } from 'node:crypto';
import { setImmediate as turn } from 'node:timers/promises';

/** Occupies a port with a server that immediately closes every connection. */
export async function occupyPort(): Promise<{ port: number; close(): Promise<void> }> {
  const server = createServer((socket) => socket.on('error', () => {}).destroy());
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return { port, close: () => new Promise((resolve) => void server.close(() => resolve())) };
}

/** Returns a port that nothing is listening on. */
export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}

/** Resolves once a connection that this process opens to `port` has been refused, and its owner has heard of that. */
export async function refusalAt(port: number): Promise<void> {
  await new Promise<void>((resolve) => {
    const watch = (message: unknown): void => {
      const { socket } = message as { socket: Socket };
      socket.once('error', (error: Error & { code?: string; port?: number }) => {
        if (error.code !== 'ECONNREFUSED' || error.port !== port) return;
        unsubscribe('net.client.socket', watch);
        socket.once('close', () => resolve());
      });
    };
    subscribe('net.client.socket', watch);
  });
  // A mesh defers its events.
  await turn();
}

/** Returns whether a server could listen on this address right now. */
export function isFree(ip: string, port: number): Promise<boolean> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once('error', () => resolve(false));
    server.listen(port, ip, () => server.close(() => resolve(true)));
  });
}

/**
 * Returns distinct free ports. They're below the ephemeral range, so the OS won't assign them to another test before
 * the caller binds them.
 */
export async function freePorts(length: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < length) {
    const port = randomInt(20_000, 32_000);
    if (await isFree('127.0.0.1', port)) ports.add(port);
  }
  return [...ports];
}
