/** Accepts connections, and closes those that do not authenticate as members of the run. */
import { createServer, type Server, type Socket } from 'node:net';
import { LabError, errorCode, errorText } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { isIp, resolveLocalhost, addressText } from '../core/ip.ts';
import { Connection } from './connection.ts';
import { FRAME } from './frames.ts';
import {
  AcceptorHandshake,
  parseRefusal,
  encodeRefusal,
  type AuthenticatedPeer,
  type ProcessIdentity,
  type LinkPosition,
} from './handshake.ts';
import { ANY_ADDRESS, listenHost } from './listen-host.ts';
import type { Address, Sockets } from './sockets.ts';
import type { MeshLimits } from './limits.ts';

/** The size of the kernel's accept queue. In a large run, all nodes can connect at the same time. */
const BACKLOG = 1024;

/**
 * Starts listening. Port 0 picks any free port. Connections aren't handled until a `Listener` is created for the
 * server, so create one in the same turn of the event loop.
 * @throws {LabError} `ERR_PORT_TAKEN`, `ERR_LISTEN`.
 */
export async function openServer({
  ip,
  port,
}: Address): Promise<{ server: Server; address: Address }> {
  const server = createServer();
  const host = await resolveListenHost(ip);
  return new Promise((resolve, reject) => {
    server.once('error', (error) => reject(listenError(error, ip, port)));
    // Without a host, Node.js listens on all addresses, and falls back to IPv4 if the machine has no IPv6.
    const where = host === ANY_ADDRESS ? {} : { host };
    server.listen({ ...where, port, backlog: BACKLOG }, () => {
      server.removeAllListeners('error');
      const address = server.address();
      resolve({
        server,
        address: {
          ip,
          port: typeof address === 'object' && address !== null ? address.port : port,
        },
      });
    });
  });
}

/** Returns the host to listen on. Most nodes use an IP address, so we load the DNS and OS modules only if needed. */
async function resolveListenHost(ip: string): Promise<string> {
  if (isIp(ip) || ip === 'localhost') return resolveLocalhost(ip);
  // Avoid `import()`, which fails in a script that was loaded from the code cache.
  const { lookup } = process.getBuiltinModule('node:dns/promises');
  const { hostname } = process.getBuiltinModule('node:os');
  // Ignore a failed lookup, because `server.listen` will report the unknown hostname.
  const found = await lookup(ip, { all: true }).catch(() => []);
  return listenHost(
    ip,
    found.map(({ address }) => address),
    hostname(),
  );
}

interface ListenerOptions {
  readonly self: ProcessIdentity;
  readonly limits: MeshLimits;
  readonly sockets: Sockets;
  /** Returns the state of the link to a peer in the given session. */
  readonly positionOf: (id: NodeId, session: string) => LinkPosition;
  /** Whether the session belongs to this process. */
  readonly isOwnSession: (session: string) => boolean;
  /**
   * Called once a peer is authenticated. Either takes ownership of the connection or throws a `LabError` to reject it.
   * @param announced The value that `positionOf` returned at the start of the handshake.
   */
  readonly admit: (
    connection: Connection,
    peer: AuthenticatedPeer,
    announced: LinkPosition,
  ) => void;
  /** Called when a connection is rejected or lost before it authenticates. */
  readonly rejected: (remote: string, error: Error) => void;
}

export class Listener {
  readonly #options: ListenerOptions;
  readonly #server: Server;
  /** Unauthenticated connections, oldest first. */
  readonly #unauthenticated = new Set<Connection>();
  #closed: Promise<void> | undefined;

  /** @param server A listening server from `openServer`. */
  constructor(server: Server, options: ListenerOptions) {
    this.#options = options;
    this.#server = server;
    server.on('connection', (socket) => this.#accept(socket));
    // Keep listening after an error, because it only affects the connection that couldn't be accepted.
    server.on('error', (error) => options.rejected('unknown', error));
  }

  /**
   * Stops listening, which frees the port immediately, and closes all unauthenticated connections. Authenticated
   * connections are owned by their links. Resolves once every accepted connection has closed.
   */
  close(): Promise<void> {
    for (const connection of this.#unauthenticated) connection.close(undefined);
    this.#closed ??= new Promise((resolve) => {
      this.#server.close(() => resolve());
    });
    return this.#closed;
  }

  #accept(socket: Socket): void {
    const { self, isOwnSession, limits, sockets, rejected } = this.#options;
    const remote = addressText({
      ip: socket.remoteAddress ?? 'unknown',
      port: socket.remotePort ?? 0,
    });
    const handshake = new AcceptorHandshake(self, isOwnSession);
    const connection = new Connection(
      socket,
      {
        remote,
        handshakeMs: limits.handshakeMs,
        explainError: sockets.explainError,
        secure: sockets.secure,
      },
      {
        frame: (type, buffer, start, end) => {
          this.#onHandshakeFrame(connection, handshake, type, buffer.subarray(start, end));
        },
        broken: (error) => connection.refuse(error),
        closed: (error) => {
          this.#unauthenticated.delete(connection);
          rejected(
            remote,
            error ??
              new LabError(
                'ERR_NO_HANDSHAKE',
                'The peer disconnected before completing the handshake',
              ),
          );
        },
      },
    );
    this.#unauthenticated.add(connection);
    if (this.#unauthenticated.size > limits.unauthenticatedMax) this.#evictOldest();
  }

  /**
   * Closes the oldest unauthenticated connection. If the newest were closed instead, an attacker could occupy all
   * slots and lock out honest peers, which authenticate quickly.
   */
  #evictOldest(): void {
    const [oldest] = this.#unauthenticated;
    if (oldest === undefined) return;
    this.#unauthenticated.delete(oldest);
    // Close the connection immediately. `refuse` would keep it open for a while, and we already have too many open.
    const { unauthenticatedMax } = this.#options.limits;
    const reason = `Dropped because ${unauthenticatedMax} newer connections are waiting to authenticate`;
    const busy = new LabError('ERR_BUSY', reason);
    if (this.#options.sockets.secure === undefined) {
      oldest.writeFrame(FRAME.refuse, encodeRefusal(busy));
    }
    oldest.close(busy);
  }

  #onHandshakeFrame(
    connection: Connection,
    handshake: AcceptorHandshake,
    type: number,
    payload: Uint8Array,
  ): void {
    const { positionOf, admit } = this.#options;
    switch (type) {
      case FRAME.hello:
        connection.writeFrame(FRAME.welcome, handshake.welcome(payload, positionOf));
        return;
      case FRAME.proof:
        admit(connection, handshake.admit(payload), handshake.announced);
        this.#unauthenticated.delete(connection);
        return;
      case FRAME.refuse:
        connection.close(
          new LabError(parseRefusal(payload).code, 'The connecting peer aborted the handshake'),
        );
        return;
      default:
        throw new LabError('ERR_BAD_FRAME', `Unexpected frame type ${type} during the handshake`);
    }
  }
}

function listenError(cause: Error, ip: string, port: number): LabError {
  const address = addressText({ ip, port });
  if (errorCode(cause) === 'EADDRINUSE') {
    return new LabError(
      'ERR_PORT_TAKEN',
      `${address} is already in use. Stop the program that's using it, or choose another port.`,
      { cause },
    );
  }
  return new LabError('ERR_LISTEN', `Can't listen on ${address}: ${errorText(cause)}`, {
    cause,
  });
}
