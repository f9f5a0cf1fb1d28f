/** Programs that block the event loop, so they can't send or receive for a while. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { HANG_TIMEOUT_MS } from '../../support/processes/lab-process.ts';
import { awaitResponse, valueOf } from '../../support/services/cluster.ts';
import { RealCluster } from '../../support/services/real.ts';
import { temporaryFolders } from '../../support/temporary.ts';

type Done = (error: null, value: string) => void;

const folder = temporaryFolders();

/**
 * A service that runs on the child node. It sends its response and then creates a marker file, which the blocked caller
 * can see.
 */
const witness = {
  answer: (mark: string, done: Done): void => {
    setTimeout(() => {
      done(null, 'in time');
      setTimeout(() => process.getBuiltinModule('node:fs').writeFileSync(mark, ''), 1);
    }, 30);
  },
};

describe('a caller that blocks its event loop', () => {
  it('receives a response that arrived while it was blocked, even though the timeout has passed', async () => {
    const cluster = new RealCluster();
    const { local, node } = await cluster.start();
    const child = await local.status.spawn({ ip: node.ip, port: 0, bootMs: HANG_TIMEOUT_MS });
    const put = { node: child, service: 'routes', method: 'put' };
    await valueOf(cluster, (take) => local.comm.send([witness, 'witness'], put, take));
    const mark = join(folder(), 'answered');
    const remote = { node: child, service: 'witness', method: 'answer', timeoutMs: 50 };
    const answer = awaitResponse(cluster, (take) => local.comm.send([mark], remote, take));
    // On a busy machine, the timer below could otherwise fire before the request is written.
    await new Promise((resolve) => setImmediate(resolve));
    // Start blocking after 10 ms, when the request has been sent but the response hasn't arrived.
    setTimeout(() => {
      const begun = performance.now();
      const isOver = (): boolean => existsSync(mark) && performance.now() - begun > 100;
      while (!isOver() && performance.now() - begun < HANG_TIMEOUT_MS);
    }, 10);
    try {
      expect(await answer).to.deep.include({ error: null, value: 'in time' });
    } finally {
      await cluster.end();
    }
  });
});
