/** Programs that compute for long, so that they neither read nor say anything meanwhile. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { PATIENCE_MS } from '../../support/processes/lab-process.ts';
import { ask, valueOf } from '../../support/services/cluster.ts';
import { RealCluster } from '../../support/services/real.ts';
import { temporaryFolders } from '../../support/temporary.ts';

type Done = (error: null, value: string) => void;

const folder = temporaryFolders();

/** Runs on another node: leaves the mark once the answer is on its way. */
const witness = {
  answer: (mark: string, done: Done): void => {
    setTimeout(() => {
      done(null, 'in time');
      setTimeout(() => process.getBuiltinModule('node:fs').writeFileSync(mark, ''), 1);
    }, 30);
  },
};

describe('a program that computes while others answer it', () => {
  it('gets the answers that have arrived, though their time is over when it reads them', async () => {
    const cluster = new RealCluster();
    const { local, node } = await cluster.start();
    const child = await local.status.spawn({ ip: node.ip, port: 0, bootMs: PATIENCE_MS });
    const put = { node: child, service: 'routes', method: 'put' };
    await valueOf(cluster, (take) => local.comm.send([witness, 'witness'], put, take));
    const mark = join(folder(), 'answered');
    const remote = { node: child, service: 'witness', method: 'answer', timeoutMs: 50 };
    const answer = ask(cluster, (take) => local.comm.send([mark], remote, take));
    // The call has left by then, and is not answered yet.
    setTimeout(() => {
      const begun = performance.now();
      const isOver = (): boolean => existsSync(mark) && performance.now() - begun > 100;
      while (!isOver() && performance.now() - begun < PATIENCE_MS);
    }, 10);
    try {
      expect(await answer).to.deep.include({ error: null, value: 'in time' });
    } finally {
      await cluster.end();
    }
  });
});
