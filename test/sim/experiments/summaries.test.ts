/** A summary must describe its run accurately, and the advice that it gives must work. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random, pick } from '../../../pkg/core/random.ts';
import { quickOrLong } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { runSummary } from '../../../pkg/cli/view/summary.ts';
import { INPUTS, configOf, simulate, rumorOf } from '../../support/experiments/from-fields.ts';

describe("the advice in a run's result", () => {
  /** Maps each check that can give advice to a generator of random experiments. */
  const CASES: Readonly<Record<string, (random: Random) => object>> = {
    faults: (random) => ({
      ...pick(
        [
          {
            experiment: 'agreement',
            nodes: { count: 5, inputs: INPUTS },
            agreement: { model: 'async-crash', f: 1 },
          },
          rumorOf(12, { mode: pick(['spec', 'push'], random) }),
        ],
        random,
      ),
      network: { delayMs: { min: 1, max: 2 + random.integer(30) } },
      faults: pick(
        [
          { schedule: [{ fault: 'crash', nodes: 'one', atMs: 2000 }] },
          { schedule: [{ fault: 'pause', nodes: 'one', atMs: 3000, forMs: 10 }] },
          { schedule: [{ fault: 'restart', nodes: 'one', atMs: 2000, forMs: 5, after: 'send' }] },
        ],
        random,
      ),
    }),
    termination: (random) => ({
      experiment: 'agreement',
      nodes: { count: 10 + random.integer(15), inputs: INPUTS },
      agreement: {
        model: 'sync-graph',
        f: 0,
        topology: pick(['ring', 'line', 'star'], random),
        weights: pick(['equal', 'metropolis'], random),
        maxRounds: pick([5, 20, 60], random),
      },
    }),
    average: (random) => ({
      experiment: 'gossip',
      nodes: { count: 20, inputs: INPUTS },
      averaging: {},
      network: {
        delayMs: { min: 10, max: pick([100, 300, 1500], random) },
        reorder: pick([0, 0.5], random),
      },
      ...pick([{}, { forMs: 5000 }], random),
    }),
  };

  for (const [check, experimentOf] of Object.entries(CASES)) {
    it(`suggests settings that fix a failed or inconclusive "${check}" check`, async () => {
      let advised = 0;
      for (let seed = 1; seed <= quickOrLong(5, 200); seed++) {
        const experiment = experimentOf(Random.fromSeed(seed));
        const { result } = await simulate(experiment, seed);
        const isOpen = ({ checks }: typeof result): boolean =>
          checks.some(({ name, verdict }) => name === check && verdict !== 'pass');
        if (!isOpen(result)) continue;
        const advice = JSON.stringify([result.checks, Reflect.get(result, 'why')]);
        const sets = Array.from(advice.matchAll(/--set '?([\w.[\]]+=\w+)/g), ([, set = '']) => set);
        expect(sets, `seed ${seed}: ${advice}`).to.not.have.length(0);
        advised += 1;
        const again = await simulate(experiment, seed, sets);
        expect(isOpen(again.result), `seed ${seed} with ${sets.join(' ')}`).to.equal(false);
      }
      expect(advised).to.be.above(quickOrLong(0, 3));
    });
  }
});

describe('the summary of a run', () => {
  it('names the failed check even if the nodes agreed', async () => {
    const { result } = await simulate(
      {
        experiment: 'agreement',
        nodes: { inputs: [0, 1, 2, 3, 4] },
        agreement: { model: 'sync-byzantine', f: 1 },
        faults: { allowOverBudget: true, liars: { nodes: 2, strategy: 'random' } },
      },
      2,
    );
    expectMentions(result.summary ?? '', 'validity');
  });

  it('reports an unknown verdict if no node survives', async () => {
    const faults = { schedule: [{ fault: 'crash', nodes: 'all', atMs: 1 }] };
    for (const level of ['facts', 'sums']) {
      const more = { faults, network: { delayMs: 10 }, trace: { level } };
      const { result } = await simulate(rumorOf(20, { mode: 'push' }, more));
      expect(result.verdict, level).to.equal('unknown');
      expectMentions(result.summary ?? '', 'No node survived');
    }
  });

  it('names live nodes that are still considered dead after a long partition', async () => {
    const { result } = await simulate({
      experiment: 'gossip',
      nodes: { count: 4 },
      membership: {},
      master: { runMs: 900_000 },
      faults: {
        schedule: [{ fault: 'partition', nodes: ['n1', 'n2'], atMs: 1000, forMs: 660_000 }],
      },
    });
    const failed = result.checks.find(({ verdict }) => verdict === 'fail');
    expect(failed?.name).to.equal('reunion');
    expectMentions(failed?.detail ?? '', 'n1', 'n3', 600_000);
    expectMentions(result.summary ?? '', 'live nodes were still considered dead');
  });

  it('says that no random faults were chosen if and only if the seed chose none', async () => {
    const outcomes = new Set<boolean>();
    for (let seed = 1; seed <= 60; seed++) {
      const faults = { random: { all: 1 } };
      const experiment = rumorOf(5, { mode: 'push' }, { faults });
      const { result } = await simulate(experiment, seed);
      const isEmpty = Object.keys(result.exercised?.faults ?? {}).length === 0;
      const summary = runSummary(result, 'run', {
        colour: false,
        columns: undefined,
        config: configOf(experiment),
      });
      expect(summary.includes("didn't choose any"), `seed ${seed}`).to.equal(isEmpty);
      outcomes.add(isEmpty);
    }
    expect(outcomes.size).to.equal(2);
  });
});
