/** Ports that a test owns: it asks the system for each, so that tests beside each other never meet. */
import { createServer } from 'node:net';

/** A port on which a server of the test ends every connection. */
export async function occupyPort(): Promise<{ port: number; close(): Promise<void> }> {
  const server = createServer((socket) => socket.on('error', () => {}).destroy());
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return { port, close: () => new Promise((resolve) => void server.close(() => resolve())) };
}

/** A port that was free just now: nobody listens there. */
export async function freePort(): Promise<number> {
  const taken = await occupyPort();
  await taken.close();
  return taken.port;
}

/** Tells whether somebody could listen there now. */
export function isFree(ip: string, port: number): Promise<boolean> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once('error', () => resolve(false));
    server.listen(port, ip, () => server.close(() => resolve(true)));
  });
}

/** Different ports that were free just now. */
export async function freePorts(length: number): Promise<number[]> {
  const taken = await Promise.all(Array.from({ length }, occupyPort));
  await Promise.all(taken.map((each) => each.close()));
  return taken.map(({ port }) => port);
}
