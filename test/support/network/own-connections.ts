/** Tells the connections that this process opened from those that other programs on the machine did. */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';

/** A server can accept a connection before its client hears of that, and can reject it after the client has closed. */
const [open, ports] = [new Set<Socket>(), new Set<number | undefined>()];

subscribe('net.client.socket', (message) => {
  const { socket } = message as { socket: Socket };
  open.add(socket);
  socket.once('connect', () => ports.add(socket.localPort));
  socket.once('close', () => open.delete(socket));
});

/** @param remote The client's `ip:port`, as the server saw it. The port is 0 if the client had already reset. */
export function isOwnConnection(remote: string): boolean {
  const port = Number(remote.split(':').at(-1));
  return port === 0 || ports.has(port) || open.values().some((it) => it.localPort === port);
}
