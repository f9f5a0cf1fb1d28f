/**
 * The baseline for `startup`: a minimal program that connects n processes in a full mesh and authenticates each pair
 * with a shared secret. `bare-mesh.mjs 50` starts the processes, prints how many milliseconds they took to connect, and
 * stops them.
 *
 * Each pair exchanges three messages: a nonce, a second nonce with an HMAC of both, and the dialer's HMAC.
 */
import { spawn } from 'node:child_process';
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { fileURLToPath } from 'node:url';

const IP = '127.0.0.1';
/** The backlog is large because all the processes connect at once. */
const BACKLOG = 1024;
const NONCE_BYTES = 16;
const LENGTH_BYTES = 4;

const { MESH_PARENT: parent, MESH_SECRET: secret = '' } = process.env;
const count = Number(process.argv[2]);

if (parent === undefined) startAll();
else joinMesh(Number(parent));

function startAll(): void {
  const begun = performance.now();
  const children: { readonly socket: Socket; readonly port: number }[] = [];
  let ready = 0;
  const server = createServer((socket) => {
    receive(socket, (message) => {
      if (message.length > 0) {
        children.push({ socket, port: Number(message) });
        if (children.length < count) return;
        const ports = Buffer.from(JSON.stringify(children.map(({ port }) => port)));
        for (const child of children) send(child.socket, ports);
        return;
      }
      ready += 1;
      if (ready < count) return;
      console.log(performance.now() - begun);
      for (const child of children) child.socket.destroy();
      server.close();
    });
  });
  listen(server, (port) => {
    const env = {
      ...process.env,
      MESH_PARENT: String(port),
      MESH_SECRET: randomBytes(NONCE_BYTES).toString('hex'),
    };
    const args = [fileURLToPath(import.meta.url), String(count)];
    for (let i = 0; i < count; i++) {
      spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit'], env });
    }
  });
}

function joinMesh(parentPort: number): void {
  let [links, master]: [number, Socket | undefined] = [0, undefined];
  const linked = (): void => {
    links += 1;
    if (links === count - 1 && master !== undefined) send(master);
  };
  const server = createServer((socket) => accept(socket, linked));
  listen(server, (own) => {
    master = connect(parentPort, IP);
    master.on('close', () => process.exit());
    receive(master, (message) => {
      const ports: readonly number[] = JSON.parse(message.toString());
      for (const port of ports) if (port > own) call(port, linked);
    });
    send(master, Buffer.from(String(own)));
  });
}

function accept(socket: Socket, linked: () => void): void {
  const mine = randomBytes(NONCE_BYTES);
  let theirs: Buffer | undefined;
  receive(socket, (message) => {
    if (theirs === undefined) {
      theirs = Buffer.from(message);
      send(socket, mine, proof('acceptor', theirs, mine));
    } else if (timingSafeEqual(message, proof('dialer', theirs, mine))) linked();
  });
}

function call(port: number, linked: () => void): void {
  const socket = connect(port, IP);
  const mine = randomBytes(NONCE_BYTES);
  receive(socket, (message) => {
    const theirs = message.subarray(0, NONCE_BYTES);
    if (!timingSafeEqual(message.subarray(NONCE_BYTES), proof('acceptor', mine, theirs))) return;
    send(socket, proof('dialer', mine, theirs));
    linked();
  });
  send(socket, mine);
}

function proof(role: string, ...nonces: readonly Buffer[]): Buffer {
  const mac = createHmac('sha256', secret).update(role);
  for (const nonce of nonces) mac.update(nonce);
  return mac.digest();
}

function listen(server: Server, listening: (port: number) => void): void {
  server.listen({ port: 0, host: IP, backlog: BACKLOG }, () => {
    listening((server.address() as AddressInfo).port);
  });
}

/** Reads length-prefixed messages. */
function receive(socket: Socket, heard: (message: Buffer) => void): void {
  let rest = Buffer.alloc(0);
  socket.setNoDelay(true);
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk: Buffer<ArrayBuffer>) => {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    while (rest.length >= LENGTH_BYTES && rest.length >= LENGTH_BYTES + rest.readUInt32BE()) {
      const end = LENGTH_BYTES + rest.readUInt32BE();
      heard(rest.subarray(LENGTH_BYTES, end));
      rest = rest.subarray(end);
    }
  });
}

function send(socket: Socket, ...parts: readonly Buffer[]): void {
  const message = Buffer.concat([Buffer.alloc(LENGTH_BYTES), ...parts]);
  message.writeUInt32BE(message.length - LENGTH_BYTES);
  socket.write(message);
}
