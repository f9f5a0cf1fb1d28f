/** Averaging's verdict and variance after restarts. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, type RunOptions } from '../../../pkg/lab/index.ts';
import { expectPass } from '../../support/experiments/during.ts';
import { longIf } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const average = (fields: object, options: RunOptions = {}) =>
  run(
    {
      experiment: 'gossip',
      nodes: { inputs: [0, 1, 2, 3, 4, 5, 6, 27] },
      ...fields,
    },
    { engine: 'sim', seed: 1, ...options },
  );

const restarting = (atMs: number, cycles: number) => ({
  averaging: { cycles },
  faults: { schedule: [{ fault: 'restart', nodes: ['n4'], atMs, forMs: 50 }] },
});

describe('averaging with a late restart', () => {
  it('passes if every node has converged', async () => {
    expectPass(await average(restarting(3000, 100)));
  });

  it("passes if that takes longer than a run's usual limit", async () => {
    expectPass(await average(restarting(30_000, 400)));
  });

  it('passes if a test restarts the node', async () => {
    const result = await average(
      { averaging: { cycles: 100 } },
      { during: ({ sleep, restart }) => sleep(3000).then(() => restart('n4')) },
    );
    expectPass(result);
  });

  it('is inconclusive if the others had no time to respond', async () => {
    expect(await average(restarting(9900, 100))).to.include({ verdict: 'unknown' });
  });

  it("isn't judged by the result that a node lost", async () => {
    const fields = { ...restarting(8000, 60), averaging: { protocol: 'push-sum', cycles: 60 } };
    const { verdict, nodes } = await average({ ...fields, forMs: 10_000 });
    expect(verdict).to.equal('unknown');
    expect(nodes[3]!.average).to.be.closeTo(3, 1e-6);
  });

  it("accepts a master.runMs that has room for the others' cycles only", async () => {
    const { verdict, timing } = await average({
      ...restarting(5000, 100),
      master: { runMs: 12_400 },
    });
    expect(verdict).to.equal('unknown');
    expect(timing.runMs).to.be.below(12_400);
  });
});

describe('the variance by cycle under churn', () => {
  for (const protocol of ['pairwise', 'push-pull'])
    for (const awayMs of [1, 200])
      longIf((protocol === 'pairwise') === (awayMs === 1))(
        `is within 2% of a replay of the same messages (${protocol}, away for ${awayMs} ms)`,
        async () => {
          const fields = {
            measures: join(REPO_ROOT, 'test/fixtures/restarts/replayed-variance.mjs'),
            nodes: { count: 25, inputs: { uniform: { min: -0.5, max: 0.5 } } },
            averaging: { protocol, stop: { after: 40 } },
            network: { latencyMs: 0 },
            trace: { level: 'full' },
            faults: { random: { churn: { stayMs: 400, awayMs }, forMs: 4000 } },
          };
          const results = await Promise.all(
            [1, 2, 3, 4, 5].map((seed) => average(fields, { seed })),
          );
          const total = (name: string) =>
            results.reduce((sum, { measures }) => sum + Number(measures[name]), 0);
          expect(total('reported') / total('replayed')).to.be.closeTo(1, 0.02);
        },
      );
});
