/** Chooses the sockets for a security mode. TLS is loaded lazily because it adds milliseconds to startup. */
import type { SecurityMode } from './security-mode.ts';
import { PLAIN_SOCKETS, type Sockets } from './sockets.ts';

export async function createSockets(mode: SecurityMode, secret: string): Promise<Sockets> {
  if (mode !== 'tls') return PLAIN_SOCKETS;
  const { tlsSockets } = await import('./tls-sockets.ts');
  return tlsSockets(secret);
}
