/** A run that can't depend on the time keeps its verdict on a busy machine. */
import { join } from 'node:path';
import { expect } from 'chai';
import { after, describe, it } from 'mocha';
import { longIf } from '../../support/effort.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { pythonProject } from '../../support/experiments/python-project.ts';
import {
  ProcessWorkspace,
  readResult,
  until,
  readTrace,
} from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { PROGRESS } from '../../support/texts.ts';

const BUSY = {
  NODE_OPTIONS: `--require ${JSON.stringify(join(REPO_ROOT, 'test/fixtures/lag/busy.cjs'))}`,
  LAG_MS: '60',
};

describe('a late run over TCP', () => {
  const [bench, inline, folder] = [new ProcessWorkspace(), inlineProtocols(), temporaryFolders()];
  after(() => bench.clear());

  /** The simulator finishes the 20 hops long before n2 crashes. The busy nodes don't, so n1 waits forever. */
  const PING_PONG = {
    JavaScript: (readsClock: boolean) =>
      inline(`export default {
        start: (node) => node.broadcast(0),
        message(node, hops) { ${readsClock ? 'node.now;' : ''} hops === 20 ? node.decide(1) : node.broadcast(hops + 1); },
      };`),
    Python: (readsClock: boolean) =>
      pythonProject(folder(), {
        start: 'self.broadcast(0)',
        message: `${readsClock ? 'self.now; ' : ''}self.decide(1) if message == 20 else self.broadcast(message + 1)`,
      }),
  };

  for (const [language, project] of Object.entries(PING_PONG))
    for (const readsClock of [false, true])
      longIf(readsClock && language === 'JavaScript')(
        `${readsClock ? 'is inconclusive if it reads the clock' : 'keeps its deadlock'} in ${language}`,
        async () => {
          const { protocol, ...rest } = Object(project(readsClock));
          const file = bench.experiment('a.yaml', {
            ...rest,
            engine: 'tcp',
            protocol: { ...protocol, forMs: undefined, f: 1 },
            faults: { schedule: [{ fault: 'crash', nodes: ['n2'], atMs: 300 }] },
          });
          const out = join(folder(), 'out');
          await bench.lab('run', [file, '--out', out], { env: BUSY }).end();
          const { verdict, summary } = readResult(out);
          expect(verdict, summary).to.equal(readsClock ? 'unknown' : 'fail');
        },
      );

  it('passes an asynchronous algorithm although its master was stopped', async () => {
    const file = bench.experiment('b.yaml', {
      experiment: 'agreement',
      nodes: { inputs: [0, 1, 2] },
      agreement: { f: 1, stop: 'master' },
      network: { delayMs: 200 },
    });
    const out = join(folder(), 'out');
    const command = bench.lab('run', [file, '--out', out]);
    await command.said(PROGRESS.running);
    process.kill(command.pid, 'SIGSTOP');
    const stoppedAt = performance.now();
    await until('the pause to count', () => performance.now() > stoppedAt + 3000);
    process.kill(command.pid, 'SIGCONT');
    await command.end();
    expect(readTrace(out).map(({ kind }) => kind)).to.include('suspended');
    expect(readResult(out).verdict).to.equal('pass');
  });
});
