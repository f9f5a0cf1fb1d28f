/**
 * A member that uses the Brown course's reference library, which runs `gossip.send` over HTTP. The library has no
 * membership protocol, so each member is given the whole group. Its default fan-out of ceil(ln n) misses a node in most
 * trials, so we raise it to the value used for its reported results.
 */
import { mkdirSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import type { Enter } from './gossip-member.ts';
import { loadRival, RIVALS } from './rivals.ts';

interface Node {
  readonly ip: string;
  readonly port: number;
}

type Callback = (error: unknown, value: unknown) => void;

interface Library {
  readonly node: { start(callback: (error: Error | null) => void): void };
  readonly util: { readonly id: { getSID(node: Node): string } };
  readonly local: {
    readonly groups: { put(config: object, group: Record<string, Node>, done: Callback): void };
    readonly routes: { put(service: object, name: string, done: Callback): void };
    readonly gossip: { recv(...args: unknown[]): unknown };
  };
  readonly [gid: string]: unknown;
}

interface GroupServices {
  readonly gossip: { send(args: unknown[], remote: object, done: Callback): void };
}

const IP = '127.0.0.1';
const GID = 'gossiping';

export const enter: Enter = async (heard, { nodes }) => {
  // The library inspects everything in the process, which triggers deprecation warnings.
  process.noDeprecation = true;
  // Create this directory up front. Otherwise, processes that load the library for the first time race to create it.
  mkdirSync(new URL('node_modules/@brown-ds/distribution/store', RIVALS), { recursive: true });
  const { self, library } = await startLibrary();
  const hear = (text: string, done: Callback): void => {
    heard(text);
    done(null, null);
  };
  await settled((done) => library.local.routes.put({ hear }, 'listener', done));
  let payloads = 0;
  const recv = library.local.gossip.recv.bind(library.local.gossip);
  library.local.gossip.recv = (...args) => {
    payloads += 1;
    return recv(...args);
  };
  const subset = (): number => fanOut(nodes);
  let known: readonly string[] = [];
  return {
    address: JSON.stringify(self),
    join: (others) => {
      const group = [self, ...others.map((other) => JSON.parse(other) as Node)];
      const bySid = Object.fromEntries(group.map((node) => [library.util.id.getSID(node), node]));
      library.local.groups.put({ gid: GID, subset }, bySid, () => {
        known = others;
      });
    },
    others: () => known,
    broadcast: (text) => {
      const remote = { service: 'listener', method: 'hear' };
      (library[GID] as GroupServices).gossip.send([text], remote, () => undefined);
    },
    payloads: () => payloads,
  };
};

/**
 * Starts the library, retrying with a new port if the chosen one is in use. The library doesn't support port 0, so we
 * pick a free port, which another process may take first. That happens often when 50 members start at once.
 */
async function startLibrary(): Promise<{ readonly self: Node; readonly library: Library }> {
  const load = loadRival('@brown-ds/distribution') as (node: Node) => Library;
  for (;;) {
    const self: Node = { ip: IP, port: await freePort() };
    const library = load(self);
    const error = await new Promise<NodeJS.ErrnoException | null>((resolve) => {
      library.node.start(resolve);
    });
    if (error === null) return { self, library };
    if (error.code !== 'EADDRINUSE') throw error;
  }
}

/**
 * The fan-out used in this library's reported results: 4 for 6 nodes, 6 for 20 nodes, and 7 for 50 nodes. A node may
 * pick itself as one of the targets.
 */
function fanOut(nodes: number): number {
  if (nodes <= 6) return 4;
  return nodes <= 20 ? 6 : 7;
}

function settled(start: (done: Callback) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => {
      if (error instanceof Error) reject(error);
      else resolve();
    });
  });
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, IP, resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}
