/**
 * The baseline for the broadcast benchmarks, using raw sockets. Every member is given every address, and the sender
 * writes a length-prefixed message to each one. There's no authentication, repair, acknowledgment, or failure
 * detection.
 */
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { Enter } from './gossip-member.ts';

const IP = '127.0.0.1';
const HEADER_BYTES = 4;

export const enter: Enter = async (heard) => {
  const sockets = new Map<string, Socket>();
  let payloads = 0;
  const server = createServer((socket) => {
    let rest: Buffer = Buffer.alloc(0);
    socket.on('data', (chunk) => {
      rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
      for (let end; rest.length >= HEADER_BYTES; rest = rest.subarray(end)) {
        end = HEADER_BYTES + rest.readUInt32BE(0);
        if (rest.length < end) return;
        payloads += 1;
        heard(rest.toString('latin1', HEADER_BYTES, end));
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, IP, resolve));
  return {
    address: String((server.address() as AddressInfo).port),
    join: (others) => {
      for (const other of others) {
        const socket = connect({ host: IP, port: Number(other), noDelay: true });
        socket.on('connect', () => sockets.set(other, socket));
      }
    },
    others: () => [...sockets.keys()],
    broadcast: (text) => {
      const frame = Buffer.allocUnsafe(HEADER_BYTES + text.length);
      frame.writeUInt32BE(text.length, 0);
      frame.write(text, HEADER_BYTES, 'latin1');
      for (const socket of sockets.values()) socket.write(frame);
    },
    payloads: () => payloads,
  };
};
