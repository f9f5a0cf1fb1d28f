/** A node whose host temporarily loses its network. The node is still alive, but its peers can't tell. */
import { writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  ProcessWorkspace,
  pidOf,
  readResult,
  readTrace,
} from '../../support/processes/lab-process.ts';
import { PROGRESS } from '../../support/texts.ts';

/** Preloaded into every process. After SIGUSR2, a node's sockets neither send nor receive for 5 s. */
const OUTAGE = `const { Socket } = require('node:net');
let held;
for (const name of ['_write', '_writev', 'push']) {
  const real = Socket.prototype[name];
  Socket.prototype[name] = function (...args) {
    if (held === undefined) return real.apply(this, args);
    held.push(() => real.apply(this, args));
    return true;
  };
}
if ((process.argv[1] ?? '').endsWith('node.cjs')) process.on('SIGUSR2', () => {
  held = [];
  setTimeout(() => {
    const late = held;
    held = undefined;
    for (const go of late) go();
  }, 5000);
});
`;

describe('a node whose host loses its network for a while', () => {
  it("is declared dead by its peers, but doesn't cause any check to fail", async () => {
    const bench = new ProcessWorkspace();
    try {
      writeFileSync(bench.path('outage.cjs'), OUTAGE);
      const experiment = { experiment: 'gossip', nodes: { count: 5 }, membership: {} };
      const file = bench.experiment('test.yaml', { ...experiment, forMs: 16_000 });
      const env = { NODE_OPTIONS: `--require ${bench.path('outage.cjs')}` };
      const run = bench.lab('run', ['--config', file, '--out', 'out'], { env });
      await run.said(PROGRESS.running);
      process.kill(pidOf(run, 'n5'), 'SIGUSR2');
      await run.end();
      const failed = readResult(bench.path('out')).checks.filter(
        ({ verdict }) => verdict === 'fail',
      );
      expect(failed, run.transcript()).to.deep.equal([]);
      const trace = readTrace(bench.path('out'));
      const taken = trace.filter(
        ({ kind, id, state }) => kind === 'member' && id === 'n5' && state === 'dead',
      );
      expect(taken).to.not.deep.equal([]);
      expect(trace.filter(({ kind }) => kind === 'unreachable').map(({ id }) => id)).to.include(
        'n5',
      );
    } finally {
      bench.clear();
    }
  });
});
