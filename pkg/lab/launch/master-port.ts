/** Chooses the port that launch scripts give the master, which may not start listening until minutes later. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { LabError, errorText } from '../../core/errors.ts';
import { openServer } from '../../net/listener.ts';

/**
 * These ports are below the ephemeral range, which starts at 32768 on Linux, and at 49152 on macOS and Windows. The
 * system could assign an ephemeral port to a node that starts before the master.
 */
const PORTS = { first: 12_000, count: 8000 };

const ATTEMPTS_MAX = 100;

/**
 * Returns a port that's free on this machine. If another program takes it first, the master reports an error.
 * @param nodePorts The ports that the experiment reserves for its nodes.
 * @throws {LabError} `ERR_SCRIPTS` if it can't listen on any port that it tries.
 */
export async function chooseMasterPort(nodePorts: readonly number[]): Promise<number> {
  let lastError: unknown;
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const port = PORTS.first + randomInt(PORTS.count);
    if (nodePorts.includes(port)) continue;
    try {
      const { server } = await openServer({ ip: '127.0.0.1', port });
      await once(server.close(), 'close');
      return port;
    } catch (error) {
      lastError = error;
    }
  }
  throw new LabError(
    'ERR_SCRIPTS',
    `Can't find a free port for the master, so set master.port. ${errorText(lastError)}`,
  );
}
