/**
 * The competitor for `services: spawn`: the reference library for the Brown course whose handout our API follows.
 *
 * It identifies a callback by a hash of its source, so with concurrent spawns, the last callback gets every response.
 * To work around that, all spawns share one callback, which resolves them in order.
 */
import { createRequire } from 'node:module';
import type { ChildProcess } from 'node:child_process';
import { createServer, type AddressInfo } from 'node:net';
import { loadRival } from './rivals.ts';
import { measureSpawns } from './spawn-times.ts';

interface Node {
  readonly ip: string;
  readonly port: number;
}

interface Library {
  readonly node: { start(callback: () => void): void };
  readonly local: {
    readonly status: { spawn(node: Node, callback: (error: unknown) => void): void };
  };
}

interface Starter {
  spawn(...args: unknown[]): ChildProcess;
}

const IP = '127.0.0.1';
/** The library's nodes outlive their parent, so we track them and kill them ourselves. */
const children: ChildProcess[] = [];
const module = createRequire(import.meta.url)('node:child_process') as Starter;
const spawn = module.spawn.bind(module);
module.spawn = (...args) => {
  const child = spawn(...args);
  children.push(child);
  return child;
};
// The library inspects everything in the process, which triggers deprecation warnings.
process.noDeprecation = true;
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});

const ports = await freePorts(1 + Number(process.argv[3]));
const nextNode = (): Node => ({ ip: IP, port: ports.pop() ?? 0 });
const distribution = (loadRival('@brown-ds/distribution') as (node: Node) => Library)(nextNode());
const waiting: ((error: unknown) => void)[] = [];
const callback = (error: unknown): void => waiting.shift()?.(error);
await new Promise<void>((resolve) => distribution.node.start(() => resolve()));
await measureSpawns(async () => {
  const error = await new Promise((resolve) => {
    waiting.push(resolve);
    distribution.local.status.spawn(nextNode(), callback);
  });
  if (error instanceof Error) throw error;
});
process.disconnect?.();
process.exit();

/** Finds free ports, because the library doesn't support port 0. Holding them all open at once prevents duplicates. */
async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const found = await Promise.all(
    servers.map(
      (server) =>
        new Promise<number>((resolve) => {
          server.listen(0, IP, () => resolve((server.address() as AddressInfo).port));
        }),
    ),
  );
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return found;
}
