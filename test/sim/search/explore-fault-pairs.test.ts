/**
 * Both of the model checker's searches share one fault model, so comparing them can't reveal a gap in it. These tests
 * compare the states that an invariant is shown. If the checker misses one, the invariant that forbids it passes falsely.
 */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { pick, Random } from '../../../pkg/core/random.ts';
import { explore, run } from '../../../pkg/lab/index.ts';
import { everyNth, quickOrLong } from '../../support/effort.ts';
import { viewsDuring } from '../../support/experiments/checked-views.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const FAULTS = ['twins', 'crash', 'restart', 'loss', 'duplicate', 'partition', 'pause'];
const PAIRS = FAULTS.flatMap((one, i) => FAULTS.slice(i + 1).map((other) => [one, other]));

function experiment(
  faults: string[],
  settings: object,
  random: Random,
  strategy: unknown = 'twins',
) {
  const has = (fault: string) => faults.includes(fault);
  const targets = random.shuffle(['n2', 'n3']);
  const schedule = ['crash', 'restart', 'partition', 'pause'].filter(has).map((fault, i) => ({
    fault,
    nodes: [targets[i]],
    atMs: random.uniform(1, 12),
    ...(fault !== 'crash' && { forMs: random.uniform(10, 15) }),
  }));
  return configOf(
    {
      experiment: 'protocol',
      engine: 'sim',
      nodes: { inputs: [1, 2, 3] },
      protocol: {
        file: 'hidden-bug.mjs',
        f: Number(has('twins')) + Number(has('crash')),
        forMs: 200,
        twice: false,
        hideDeaths: true,
        settings: {
          fuel: 1,
          view: 'states',
          restart: true,
          holdMs: pick([0, 10, 40], random),
          ...settings,
        },
      },
      network: {
        delayMs: { min: 0, max: pick([5, 40], random) },
        loss: has('loss') ? 0.3 : 0,
        duplicate: has('duplicate') ? 0.2 : 0,
      },
      faults: { schedule, ...(has('twins') && { liars: { nodes: ['n1'], strategy } }) },
    },
    { folder: join(REPO_ROOT, 'test/fixtures/explore') },
  );
}

function exploredViews(faults: string[], settings: object) {
  const config = experiment(faults, settings, Random.fromSeed(1));
  const duplicates = faults.includes('duplicate') ? 4 : 0;
  return viewsDuring(() =>
    expect(explore(config, { seed: 1, duplicates }).stoppedBy).to.equal(undefined),
  );
}

describe('the model checker with two kinds of faults', () => {
  for (const [row, faults] of PAIRS.entries()) {
    const protocols = quickOrLong(faults.join() === 'twins,restart' ? 10 : 1, 40);

    everyNth(2, row)(
      `covers every state that the simulator reaches, with ${faults.join(' and ')}`,
      async () => {
        for (let seed = 1; seed <= protocols; seed++) {
          const random = Random.fromSeed(seed);
          const simulated = await viewsDuring(async () => {
            for (let i = 1; i <= 12; i++) {
              const strategy = pick(['twins', { file: 'delays.mjs' }], random);
              await run(experiment(faults, { seed }, random, strategy), { seed: i });
            }
          });
          expect(simulated.size).to.be.above(1);
          expect([...(await exploredViews(faults, { seed }))], `seed ${seed}`).to.include.members([
            ...simulated,
          ]);
        }
      },
    );

    everyNth(3, row + 2)(
      `finds nothing new if a Byzantine node first sends from a timer, with ${faults.join(' and ')}`,
      async () => {
        for (let seed = 1; seed <= protocols; seed++) {
          const all = [...faults, 'twins'];
          const late = await exploredViews(all, { seed, waits: 'n1' });
          expect([...(await exploredViews(all, { seed }))], `seed ${seed}`).to.include.members([
            ...late,
          ]);
        }
      },
    );
  }
});
