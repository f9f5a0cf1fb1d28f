/** Calls between separate processes that exit and restart on the same port. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { afterEach, describe, it } from 'mocha';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { freePort } from '../../support/network/ports.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { SECRET } from '../../support/services/real.ts';

/**
 * A node whose methods each return the node's PID, the call's argument, and the number of calls with that argument so
 * far.
 */
const PROGRAM = `
  import { createDistribution } from 'murmuration';
  const config = { ip: '127.0.0.1', port: Number(process.argv[1]), secret: '${SECRET}', log() {} };
  const distribution = createDistribution(config);
  const server = await distribution.node.start();
  const { local } = distribution;
  const seen = [];
  const fast = (token) => {
    seen.push(token);
    return { pid: process.pid, token, runs: seen.filter((each) => each === token).length };
  };
  const slow = (token) => {
    const response = fast(token);
    return new Promise((resolve) => setTimeout(resolve, 30, response));
  };
  await local.routes.put({ fast, slow }, 'work');
  process.on('message', async (calls) => {
    if (calls === 'stop') return server.close(() => process.exit());
    const send = ({ port, method, token }) =>
      local.comm.send([token], { node: { ip: config.ip, port }, service: 'work', method, timeoutMs: 20000 });
    process.send(await Promise.all(calls.map((call) => send(call).catch(({ message }) => message))));
  });
  process.send(server.address.port);`;

interface Peer {
  readonly child: ChildProcess;
  readonly port: number;
}

function reportOf(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const exited = (code: unknown) => reject(new Error(`The process exited with ${String(code)}`));
    child.once('exit', exited).once('message', (message) => {
      child.off('exit', exited);
      resolve(message);
    });
  });
}

describe('a process that restarts on the same port', () => {
  const children: ChildProcess[] = [];
  let tokens = 0;
  afterEach(() => {
    for (const child of children.splice(0)) child.kill('SIGKILL');
  });

  async function start(port?: number): Promise<Peer> {
    // The OS could give an ephemeral port to another test during a restart.
    port ??= await freePort();
    const child = spawn(process.execPath, ['--input-type=module', '-e', PROGRAM, String(port)], {
      cwd: REPO_ROOT,
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    children.push(child);
    return { child, port: Number(await reportOf(child)) };
  }

  async function restart({ child, port }: Peer, how: 'kill' | 'stop'): Promise<Peer> {
    if (how === 'kill') child.kill('SIGKILL');
    else child.send('stop');
    await once(child, 'exit');
    return start(port);
  }

  async function expectResponses(caller: Peer, callees: readonly Peer[]): Promise<void> {
    const calls = callees.flatMap(({ child, port }) =>
      ['slow', 'fast'].map((method) => ({ port, method, token: ++tokens, pid: child.pid })),
    );
    caller.child.send(calls);
    expect(await reportOf(caller.child)).to.deep.equal(
      calls.map(({ pid, token }) => ({ pid, token, runs: 1 })),
    );
  }

  for (const how of ['kill', 'stop'] as const) {
    longIf(how === 'stop')(
      `gets responses to its calls after each ${how} and restart`,
      async () => {
        let [server, client] = await Promise.all([start(), start()]);
        for (let life = 0; life < 3; life++) {
          await expectResponses(client, [server]);
          client = await restart(client, how);
        }
      },
    );
  }

  it('executes every call exactly once after each restart in a random sequence', async () => {
    const peers = await Promise.all([start(), start(), start()]);
    const step = fc.record({
      restarted: fc.subarray([0, 1, 2], { minLength: 1 }),
      how: fc.constantFrom('kill' as const, 'stop' as const),
      callers: fc.subarray([0, 1, 2], { minLength: 1 }),
    });
    for (const { restarted, how, callers } of await fc.sample(step, {
      seed: 1,
      numRuns: quickOrLong(2, 300),
    })) {
      await Promise.all(restarted.map(async (i) => (peers[i] = await restart(peers[i]!, how))));
      await Promise.all(callers.map((i) => expectResponses(peers[i]!, peers)));
    }
  });
});
