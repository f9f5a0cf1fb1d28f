/** Random faults cover the nodes' work, in single runs, sweeps, and searches. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { startMs } from '../../../pkg/faults/schedule.ts';
import { run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { resolveRun } from '../../../pkg/lab/resolve.ts';
import { aimedExperiment } from '../../../pkg/lab/search/seed-experiment.ts';
import { long } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const random = { pauses: 30 };
const rumors = (messages: object, more = {}) => ({
  experiment: 'gossip',
  nodes: { count: 8 },
  gossip: { mode: 'push', messages, ...more },
});
const store = (protocol: object) => ({
  experiment: 'protocol',
  nodes: { count: 3 },
  protocol: { file: './examples/protocol/primary-backup.mjs', ...protocol },
});
const agreement = (delayMs: number) => ({
  experiment: 'agreement',
  nodes: { inputs: [0, 1, 2, 3, 4] },
  agreement: { f: 1, epsilon: 0.01 },
  network: { delayMs },
});

async function faultsOf(experiment: object, isSearch: boolean, seed = 1, more = {}) {
  const faults = { random: { ...random, ...more } };
  const given = configOf({ ...experiment, engine: 'sim', faults }, { folder: REPO_ROOT });
  const { config } = await aimedExperiment({ config: given, swarm: false, isSearch }, seed);
  return (await resolveRun(config, seed)).schedule;
}

describe('random faults', () => {
  for (const [what, experiment, least, most] of [
    ['a minute of rumors', rumors({ count: 60, perSecond: 1 }), 45_000, 59_000],
    ['one slow rumor', rumors({ count: 1 }, { roundMs: 5000 }), 10_000, 40_000],
    ['slow agreement', agreement(2000), 3000, 30_000],
    [
      'a late load',
      store({ load: { rate: 5, fromMs: 3000, forMs: 10_000 }, forMs: 14_000 }),
      7000,
      9500,
    ],
    [
      'a short load in a long run',
      store({ load: { rate: 5, forMs: 900 }, forMs: 14_000 }),
      500,
      1000,
    ],
    ['ten quick rumors', rumors({ count: 10 }, { roundMs: 10 }), 0, 1000],
    ['quick agreement', agreement(5), 0, 100],
  ] as const)
    it(`keep starting throughout ${what}`, async () => {
      const times = [];
      for (let seed = 1; seed <= 10; seed++)
        times.push(...(await faultsOf(experiment, false, seed)).map(startMs));
      expect(Math.max(...times)).to.be.within(least, most);
    });

  it('are the same in a search of a built-in protocol as in a single run', async () => {
    for (const experiment of [rumors({ count: 60, perSecond: 1 }), agreement(2000)])
      expect(await faultsOf(experiment, true)).to.deep.equal(await faultsOf(experiment, false));
  });

  it('keep a window that the file sets', async () => {
    const faults = await faultsOf(rumors({ count: 60, perSecond: 1 }), false, 1, { forMs: 500 });
    expect(Math.max(...faults.map(startMs))).to.be.within(1, 500);
  });

  it("outlast a custom gossip protocol's timers in a search", async () => {
    const mode = { file: './test/fixtures/limits/push.mjs' };
    const lengths = [];
    for (let seed = 1; seed <= 10; seed++)
      lengths.push(
        ...(await faultsOf(rumors({ count: 1 }, { mode }), true, seed)).map((each) => each.forMs!),
      );
    expect(Math.max(...lengths)).to.be.above(2000);
  });
});

const churning = (count: number, churn: object, forMs?: number) =>
  ({
    ...rumors({ count: 1 }, { mode: 'spec', fanOut: 2 }),
    nodes: { count },
    engine: 'sim',
    faults: { random: { churn, ...(forMs && { forMs }) } },
  }) as ExperimentInput;

describe('churn', () => {
  const folder = temporaryFolders();

  it('saves a config.yaml that can be run, however many nodes come and go', async () => {
    const out = folder();
    const first = await run(churning(8, { stayMs: 10, awayMs: 10 }, 8000), { seed: 1, out });
    expect(first.config.faults.schedule).to.have.length.above(3000);
    expect((await run(join(out, 'config.yaml'))).verdict).to.equal(first.verdict);
  });

  long('works on 10,000 nodes', async () => {
    const { config } = await run(churning(10_000, { stayMs: 5000, awayMs: 1000 }, 3000), {
      seed: 1,
    });
    expect(config.faults.schedule).to.have.length.above(3000);
  });

  it('is refused at once if a typo makes it far too fast', async () => {
    const error = await run(churning(1000, { stayMs: 0.03, awayMs: 1 })).catch(
      (why: unknown) => why,
    );
    expect(error).to.include({ name: 'ConfigError' });
  });
});
