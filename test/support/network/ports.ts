/** Allocates ports dynamically, so that tests running in parallel don't collide. */
import { createServer } from 'node:net';
import { randomInt } from 'node:crypto';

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
