/**
 * One of the two baseline processes for `rally.ts`. Without arguments, it listens. Given a port, it connects to that
 * port and reports the milliseconds per message.
 */
import { type AddressInfo, type Socket, connect, createServer } from 'node:net';
import { pack, unpack } from 'msgpackr';

let handled = 0;

function frame(hops: number): Buffer {
  const body = pack(hops);
  return Buffer.concat([Buffer.of(body.length), body]);
}

function respond(socket: Socket): Socket {
  let rest: Buffer = Buffer.alloc(0);
  for (const event of ['close', 'error']) socket.on(event, () => process.exit());
  return socket.setNoDelay().on('data', (chunk: Buffer) => {
    const replies: Buffer[] = [];
    for (
      rest = Buffer.concat([rest, chunk]);
      rest.length > (rest[0] ?? 0);
      rest = rest.subarray(1 + rest[0]!)
    )
      replies.push(frame(Number(unpack(rest.subarray(1, 1 + rest[0]!))) + 1));
    handled += replies.length;
    socket.write(Buffer.concat(replies));
  });
}

const [port] = process.argv.slice(2);
if (port === undefined) {
  const server = createServer(respond).listen(0, '127.0.0.1', () =>
    process.send?.((server.address() as AddressInfo).port),
  );
} else {
  respond(connect(Number(port), '127.0.0.1')).write(
    Buffer.concat(Array.from({ length: 10 }, () => frame(0))),
  );
  setTimeout(() => process.send?.(2000 / (2 * handled), () => process.exit()), 2000);
}
