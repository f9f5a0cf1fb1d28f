/** Tests TCP runs whose processes have skewed clocks, as they would on separate hosts. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { readTrace } from '../../support/processes/lab-process.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** A preload script that shifts each node's clock by up to two seconds, depending on its PID. */
const SKEW = `if ((process.argv[1] ?? '').endsWith('node.cjs')) {
  const origin = performance.timeOrigin + (((process.pid * 37) % 11) - 5) * 400;
  Object.defineProperty(performance, 'timeOrigin', { value: origin, configurable: true });
}
`;

describe('nodes whose clocks are seconds apart', () => {
  const folder = temporaryFolders();
  const { NODE_OPTIONS: usual } = process.env;
  before(() => {
    const skew = join(folder(), 'skew.cjs');
    writeFileSync(skew, SKEW);
    process.env['NODE_OPTIONS'] = `--require ${skew}`;
  });
  after(() => {
    if (usual === undefined) delete process.env['NODE_OPTIONS'];
    else process.env['NODE_OPTIONS'] = usual;
  });

  it('have their timestamps corrected, so that no rumor appears to finish spreading 400 ms or more before it was sent', async () => {
    const out = join(folder(), 'run');
    const messages = { count: 30, perSecond: 60 };
    const experiment = { experiment: 'gossip', nodes: { count: 4 }, gossip: { messages } } as const;
    const result = await run<'gossip'>(experiment, { seed: 5, out });
    expect(result.verdict, result.summary).to.equal('pass');
    // Allow an error of up to 400 ms, which is the smallest skew that we inject. Corrected timestamps stay within that
    // limit even on a busy machine.
    for (const { atMs, lastMs } of result.rumors) expect(atMs - lastMs!).below(400);
    const clocks = readTrace(out).find(({ kind }) => kind === 'clocks');
    const offsets = Object.values(clocks?.['offsets'] as Record<string, { offsetMs: number }>);
    expect(offsets.filter(({ offsetMs }) => Math.abs(offsetMs) > 100)).to.not.deep.equal([]);
  });
});
